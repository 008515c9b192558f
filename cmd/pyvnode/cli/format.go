package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
)

// PlaceText formats an entry's place as ORIGIN/SEQ.
func PlaceText(o ledger.Origin, seq uint64) string { return fmt.Sprintf("%v/%d", o, seq) }

// PrettyRecord formats a record as indented JSON, with terminal control characters escaped.
func PrettyRecord(raw json.RawMessage) (string, error) {
	var out bytes.Buffer
	if err := json.Indent(&out, raw, "", "  "); err != nil {
		return "", err
	}
	return terminal.PrintableLines(out.String()), nil
}

// PeerIDColumns is the length of a peer ID.
const PeerIDColumns = 52

// LabelledRows returns a row with the same label for each text.
func LabelledRows(label string, texts []string) (rows [][2]string) {
	for _, text := range texts {
		rows = append(rows, [2]string{label, text})
	}
	return rows
}

// Party formats a peer ID with the name of its party, if it has one: "12D3KooW… (Name)". The ID is
// complete and comes first, so that scripts can still read it.
func Party(parties ledger.Parties, o ledger.Origin) string {
	return o.String() + nameSuffix(parties[o])
}

// Peer is like [Party] for any peer.
func Peer(parties ledger.Parties, id peer.ID) string {
	return id.String() + nameSuffix(PeerName(parties, id))
}

// PeerName returns the name of a peer's party, or "" if it has none.
func PeerName(parties ledger.Parties, id peer.ID) string {
	for o, name := range parties {
		if o.PeerID() == id {
			return name
		}
	}
	return ""
}

// NamedPlace is like [Party] for an entry's place: "12D3KooW…/7 (Name)".
func NamedPlace(parties ledger.Parties, o ledger.Origin, seq uint64) string {
	return PlaceText(o, seq) + nameSuffix(parties[o])
}

// PartyDetails returns the line that names a party below its row of a [Table], or nothing if the
// party has no name. A name beside the ID would move the other columns.
func PartyDetails(name string) []string {
	if name == "" {
		return nil
	}
	return []string{"party " + name}
}

// nameSuffix returns the text that follows a party's peer ID.
func nameSuffix(name string) string {
	if name == "" {
		return ""
	}
	return " (" + name + ")"
}

// PartyText formats a member or cosigner as its party's name and its peer ID.
func PartyText(g *ledger.Genesis, o ledger.Origin, own bool) string {
	text := o.String()
	if own {
		text += " (this node)"
	}
	if party := g.Parties[o]; party != "" {
		text = party + ": " + text
	}
	return text
}

// ConfirmedText describes how many entries are confirmed, excluding witness entries.
func ConfirmedText(events count.Reach, quorum, cosigners int) string {
	text := fmt.Sprintf("%d of %s", events.Confirmed, problem.Plural(events.Entries, "record", "records"))
	if events.Backed > events.Confirmed {
		text += fmt.Sprintf(", %d backed", events.Backed)
	}
	return text + fmt.Sprintf("; it takes %d of %s", quorum, problem.Plural(cosigners, "cosigner", "cosigners"))
}

// BallotRow names a ballot by its title and the ID prefix that commands accept.
func BallotRow(b ballots.BallotName) [2]string {
	return [2]string{"ballot", b.Title + " (" + b.Short() + ")"}
}

// BookCheckRows names a book and lists the results of its check.
func BookCheckRows(c *books.BookCheck) [][2]string {
	rows := [][2]string{{"book", c.Title}, {"up to", NamedPlace(c.Parties, c.UpTo.Origin, c.UpTo.Seq)}}
	rows = append(rows, c.Findings()...)
	for _, a := range c.Assertions {
		if !a.Unexplained() {
			rows = append(rows, [2]string{"asserted", a.Describe()})
		}
	}
	rows = append(rows, LabelledRows("proposal", c.Proposals)...)
	rows = append(rows, LabelledRows("takeover", c.Takeovers)...)
	switch {
	case len(rows) > 2:
	case len(c.NotChecked) > 0:
		rows = append(rows, [2]string{"found", "nothing so far, but the check is incomplete"})
	case slices.ContainsFunc(c.Shortfalls, func(s books.Shortfall) bool { return s.Until == 0 && !s.Verified }):
		rows = append(rows, [2]string{"found", "nothing new, but an explained shortfall continues"})
	default:
		rows = append(rows, [2]string{"found", "nothing needs attention"})
	}
	rows = append(rows, LabelledRows("explained", c.ExplainedFindings())...)
	for i := range c.Motions {
		rows = append(rows, LabelledRows("motion", describeCitations(&c.Motions[i]))...)
	}
	return rows
}

// describeCitations returns a line for each currency in which a motion is cited.
func describeCitations(m *books.CitedMotion) (lines []string) {
	for _, a := range m.Amounts {
		text := fmt.Sprintf("%v, %s: %s %s paid", &m.Motion, m.State, a.Paid, a.Asset.Name())
		if a.Planned != "" {
			text += " and " + a.Planned + " planned"
		}
		if a.Limit != "" {
			text += ", of " + a.Limit
		} else {
			text += "; no limit recorded"
		}
		lines = append(lines, text)
	}
	if m.Warning != "" {
		lines = append(lines, "WARNING: "+m.Warning)
	}
	return lines
}
