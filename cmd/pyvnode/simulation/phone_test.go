//go:build unix

package simulation

import (
	"bytes"
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"html"
	"regexp"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
)

// phone is a member's browser. It keeps proofs, and checks them through the public routes, by the
// rules of keepproof.js, resultproof.js and proofcheck.js in node/frontend/web/assets.
type phone struct {
	vote        *phoneVote  // the last one
	voteProof   *savedProof // of the last vote that was confirmed
	resultProof *savedProof // of the last result that it showed
}

// phoneVote is a vote, and the card that cast it.
type phoneVote struct {
	title   string
	option  string
	network string
	ballot  record.ContentID
	key     ed25519.PrivateKey
	lost    bool
}

func (v *phoneVote) cardPath() string {
	return fmt.Sprintf("/api/v1/cards/%v/%v", v.ballot, election.CardKeyOf(v.key))
}

// savedProof identifies a signed entry. entry is nil if the site showed a result without a proof.
type savedProof struct {
	entry *ledger.Entry
	vote  *phoneVote // the phone's vote in the ballot that the proof is about
	lost  bool
}

// phoneReads reports whether the phone can read its ballot. It does not log in to a private network.
func (w *world) phoneReads() bool { return w.officeRuns() && w.observer == nil && !w.upgrades }

// fetch decodes the answer of a public route.
func (w *world) fetch(path string, into any) error {
	body, err := w.visit(path)
	if err != nil {
		return err
	}
	return json.Unmarshal(body, into)
}

// rememberVote makes a vote the phone's last one.
func (w *world) rememberVote(title, cardText, option string) {
	card := must(election.ParseCard(cardText))
	w.phone.vote = &phoneVote{
		title:   title,
		option:  option,
		network: w.network,
		ballot:  card.Ballot,
		key:     card.Code.CardKey(must(ledger.ParseHash(w.network)), card.Ballot),
	}
}

// keepVoteProof waits until the phone's vote is safe, and keeps its receipt.
func (w *world) keepVoteProof() {
	if !w.phoneReads() {
		return
	}
	vote := w.phone.vote
	w.eventually("the phone gets its receipt", func() {
		var card struct {
			Known       []struct{ Sig string }
			Unconfirmed bool
		}
		check(w.fetch(vote.cardPath(), &card))
		require(len(card.Known) > 0 && !card.Unconfirmed, "its vote is not safe: %+v", card)

		var got struct{ Receipt, Genesis string }
		sig := ed25519.Sign(vote.key, []byte("pyvnode/own-receipts/1\n"))
		check(w.fetch(fmt.Sprintf("%s/receipts/%s?sig=%x", vote.cardPath(), card.Known[0].Sig, sig), &got))

		receipt := must(proof.ParseReceipt([]byte(got.Receipt)))
		must(receipt.Verify(must(ledger.ParseGenesis([]byte(got.Genesis)))))
		w.phone.voteProof = &savedProof{entry: receipt.Entry, vote: vote}
	})
}

type cardOutcome struct{ Verdict, HTML string }

func (w *world) fetchOutcome() (outcome cardOutcome, err error) {
	err = w.fetch(w.phone.vote.cardPath()+"/outcome?language=en", &outcome)
	return outcome, err
}

var resultProofs = regexp.MustCompile(`data-result-proofs="([^"]*)"`)

// keepResultProof has the phone show the result of a closed ballot in which it voted.
func (w *world) keepResultProof(title string) {
	vote := w.phone.vote
	if !w.phoneReads() || vote == nil || vote.title != title {
		return
	}
	w.eventually("the phone shows the result", func() {
		outcome := must(w.fetchOutcome())
		require(outcome.Verdict != "counting", "it is still being counted")

		w.phone.resultProof = &savedProof{vote: vote}
		if found := resultProofs.FindStringSubmatch(outcome.HTML); found != nil {
			entries := decode[struct{ Entries []struct{ Leaf []byte } }]([]byte(html.UnescapeString(found[1]))).Entries
			w.phone.resultProof.entry = openLeaf(entries[0].Leaf)
		}
	})
}

// openLeaf verifies an entry's header and signature, which come without its record.
func openLeaf(leaf []byte) *ledger.Entry {
	split := len(leaf) - ed25519.SignatureSize
	parts := ledger.Entry{RawHeader: leaf[:split], Signature: [ed25519.SignatureSize]byte(leaf[split:])}
	entry := must(ledger.DecodeEntry(parts.Append(nil)))
	check(entry.CheckSignature())
	return entry
}

// noteLosses updates the model after a rollback, given the facts that survived it. It marks the
// phone's vote and saved proofs as lost if the rollback undid them, and records which ballots have
// lost votes.
func (w *world) noteLosses(left facts) {
	lacks := func(v *phoneVote) bool { return !strings.Contains(left[fact{kindVotes, v.title}], v.option) }
	if v := w.phone.vote; v != nil && lacks(v) {
		v.lost = true
	}
	if p := w.phone.voteProof; p != nil && lacks(p.vote) {
		p.lost = true
	}
	if p := w.phone.resultProof; p != nil && left[fact{kindBallot, p.vote.title}] != "closed" {
		p.lost = true
	}

	for _, title := range left.ids(kindBallot) {
		if votes := (fact{kindVotes, title}); len(left[votes]) < len(w.facts[votes]) {
			w.lostVotes[title] = true
		}
	}
}

func (w *world) officeWithProofs() []*machine {
	return only(w.office, w.officeRuns() && w.phone.voteProof != nil)
}

func (m *machine) saysVoteKept() (answer, string) { return m.w.lookFor(m.w.phone.voteProof) }

func (m *machine) voteIsKept() answer { return m.isKept(m.w.phone.voteProof) }

func (m *machine) saysResultKept() (answer, string) { return m.w.lookFor(m.w.phone.resultProof) }

func (m *machine) resultIsKept() answer { return m.isKept(m.w.phone.resultProof) }

func (m *machine) isKept(p *savedProof) answer {
	switch {
	case p == nil:
		return notKnown
	case p.lost:
		return no
	case m.isDamaged(), m.inDoubt() && m.w.losesHistory():
		return notKnown
	}
	return yes
}

// lookFor looks for a proof's entry in the outline of its log. The logs of the simulation are so short
// that an outline has all of their hashes.
func (w *world) lookFor(p *savedProof) (answer, string) {
	if p == nil || p.entry == nil {
		return yes, "the phone has no proof, and so shows no warning"
	}
	header := p.entry.Header

	var outline struct {
		Checkpoint    string
		Roots, Leaves []byte
		Held          uint64
		Whole         bool
	}
	if err := w.fetch(fmt.Sprintf("/api/v1/logs/%v/%v", header.Network, header.Origin), &outline); err != nil {
		return notKnown, err.Error()
	}
	require(len(outline.Roots) == 0, "the log is too long for the phone")

	leaves := slices.Collect(slices.Chunk(outline.Leaves, len(ledger.Hash{})))
	words := fmt.Sprintf("the proof is for entry %d; the log has %d, of which %d are signed", header.Seq, outline.Held, len(leaves))
	switch {
	case header.Seq < uint64(len(leaves)):
		return yesIf(bytes.Equal(leaves[header.Seq], p.entry.Hash[:])), words
	case header.Seq >= outline.Held && outline.Whole:
		return no, words
	}
	return notKnown, words
}

// lostProof returns a proof whose entry an honest rollback has lost, or nil.
func (w *world) lostProof() *savedProof {
	for _, p := range []*savedProof{w.phone.voteProof, w.phone.resultProof} {
		if p != nil && p.lost && p.entry != nil && !w.rewritten {
			return p
		}
	}
	return nil
}

// officeWithLostProof returns the running office if the phone holds a proof of an entry that a
// rollback has lost. It returns nil otherwise, and also if the parties have moved to a new network
// since the phone voted.
func (w *world) officeWithLostProof() []*machine {
	p := w.lostProof()
	return only(w.office, w.officeRuns() && p != nil && p.vote.network == w.network)
}

func (m *machine) saysRestored() (answer, string) {
	type restore struct {
		Origin ledger.Origin
		Time   time.Time
	}
	var restores struct{ Rows []restore }
	if err := m.w.fetch("/api/v1/restores", &restores); err != nil {
		return notKnown, err.Error()
	}

	header := m.w.lostProof().entry.Header
	written := ledger.EntryTime(&header).Truncate(time.Second) // the notices in ballots have whole seconds
	explains := func(r restore) bool { return r.Origin == header.Origin && !r.Time.Before(written) }
	return yesIf(slices.ContainsFunc(restores.Rows, explains)), fmt.Sprint("the site reports the restores ", restores.Rows)
}
