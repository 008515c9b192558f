package published

import (
	"html/template"

	"pyvnode/ledger/election/livetally"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/announce"
)

// Functions returns the template functions of the sites that show ballots.
func Functions() template.FuncMap {
	return template.FuncMap{
		"questions": Questions,
		"deadline":  announce.Deadline,
		"caveatsOf": announce.Caveats,
		"restores":  announce.Restores,
		"caveat":    announce.Of,
		"zoneOf":    announce.Zone,
		"inDoubt":   (*ballots.Tally).InDoubt,
		"finality":  finalityName,
	}
}

// finalityName returns the word by which templates choose the text for a finality.
func finalityName(f ballots.Finality) string {
	switch f {
	case livetally.Final:
		return "final"
	case livetally.FinalLapsed:
		return "lapsed"
	case livetally.OnePartysWord:
		return "single"
	}
	return "provisional"
}
