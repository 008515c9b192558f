package mail

import (
	"encoding/json"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/node/nodetest"
)

func TestOnlyPrivateObjectionsWithholdACertificate(t *testing.T) {
	t.Parallel()
	objection := []election.Challenge{{Text: "My lodger took my card"}}
	objected := &election.Document{Challenges: objection}

	for _, c := range []struct {
		name     string
		document any
		withheld bool
	}{
		{"a result", &election.Document{}, false},
		{"a result with an objection", objected, true},
		{"a summary", election.Summary{Meeting: new(election.MeetingSummary), Items: []election.ItemSummary{{}}}, false},
		{"an objection in an item", election.Summary{Items: []election.ItemSummary{{}, {Document: objected}}}, true},
		{"an objection to a check-in", election.Summary{Meeting: &election.MeetingSummary{Challenges: objection}}, true},
	} {
		document, err := json.Marshal(c.document)
		nodetest.Must(t, err)
		certificate, err := json.Marshal(election.Certificate{Document: document})
		nodetest.Must(t, err)

		for _, private := range []bool{false, true} {
			o := Options{Genesis: new(ledger.Genesis)}
			o.Genesis.Private = private
			if got := o.withholdsCertificate(certificate); got != (private && c.withheld) {
				t.Errorf("%s, private %t: withheld is %t", c.name, private, got)
			}
		}
	}
}
