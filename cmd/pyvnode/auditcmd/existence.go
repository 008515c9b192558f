package auditcmd

import (
	"pyvnode/ledger"
	"pyvnode/ledger/proof"
	"pyvnode/node/base/problem"
)

// existenceReport is the JSON form of a [proof.Existence] in the output of "verify".
type existenceReport struct {
	ExistedBy problem.Moment `json:"existed_by,omitzero"`
	// TimeParties would all have to be wrong for ExistedBy to be too early. The first is the writer.
	TimeParties []partyTime `json:"time_parties"`
	SeenBy      []partyTime `json:"seen_by"`
	NotShown    []partyTime `json:"not_shown"`
}

// partyTime is the JSON form of a [proof.PartyTime].
type partyTime struct {
	Origin ledger.Origin  `json:"origin"`
	Party  string         `json:"party"`
	Time   problem.Moment `json:"time,omitzero"`
}

func reportExistence(e *proof.Existence) existenceReport {
	return existenceReport{
		ExistedBy:   problem.Moment{Time: e.By},
		TimeParties: partyTimes(e.Parties),
		SeenBy:      partyTimes(e.Seen),
		NotShown:    partyTimes(e.NotShown),
	}
}

func partyTimes(all []proof.PartyTime) []partyTime {
	out := make([]partyTime, len(all))
	for i, p := range all {
		out[i] = partyTime{Origin: p.Origin, Party: p.Party, Time: problem.Moment{Time: p.Time}}
	}
	return out
}
