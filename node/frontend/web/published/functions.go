package published

import (
	"html/template"

	"pyvnode/node/apps/ballots/announce"
)

// Functions returns the template functions of the sites that show ballots.
func Functions() template.FuncMap {
	return template.FuncMap{
		"questions": Questions,
		"deadline":  announce.Deadline,
		"caveatsOf": announce.Caveats,
		"caveat":    announce.Of,
		"zoneOf":    announce.Zone,
	}
}
