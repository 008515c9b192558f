package mail

import (
	"encoding/json"
	"slices"

	"pyvnode/ledger/election"
)

const certificateWithheld = "the emails carry no certificate, because it quotes members' objections; " +
	"members can download it with their cards"

// withholdsCertificate reports whether emails must go without a certificate; see withholdsDocument.
func (o *Options) withholdsCertificate(raw []byte) bool {
	var c election.Certificate
	return json.Unmarshal(raw, &c) != nil || o.withholdsDocument(c.Document)
}

// withholdsDocument reports whether a result document or summary must stay out of emails. They get
// forwarded, and in a private network only members may read the text of an objection.
func (o *Options) withholdsDocument(raw []byte) bool {
	if !o.Genesis.Private {
		return false
	}
	var document objections
	return json.Unmarshal(raw, &document) != nil || document.exist()
}

// objections has the fields of an [election.Document] or [election.Summary] that lead to objections.
type objections struct {
	Challenges []election.Challenge `json:"challenges"`
	Meeting    *objections          `json:"meeting"`
	Items      []*objections        `json:"items"`
	Document   *objections          `json:"document"`
}

func (o *objections) exist() bool {
	if o == nil {
		return false
	}
	parts := append([]*objections{o.Meeting, o.Document}, o.Items...)
	return len(o.Challenges) > 0 || slices.ContainsFunc(parts, (*objections).exist)
}
