package mail

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/books/treasury/letters"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/core/records"
)

const (
	// maxReceipts limits the receipts in one message. It is enough for a year of weekly gifts.
	maxReceipts = 60
	// receiptTime is the time limit for fetching all receipts of one message.
	receiptTime = 5 * time.Second
)

// attachment is a file in a message.
type attachment struct {
	name    string
	content []byte
}

// giftEntry locates a gift whose receipt a queued letter will carry.
type giftEntry struct {
	Number  int           `json:"number"`
	Network ledger.Hash   `json:"network"`
	Place   records.Place `json:"place"`
}

const receiptsWithheld = "gifts that were booked with a fee or a category get no receipt file, " +
	"because it would show those details of a book that is for members"

// giftEntries returns the newest gifts whose records the donor may read, and whether it left out any
// others. In a book for members, a record must say no more than an acknowledgement does.
func (s *Service) giftEntries(gifts []*letters.Acknowledgement, membersOnly bool) (entries []giftEntry, withheld bool) {
	for _, a := range gifts[max(0, len(gifts)-maxReceipts):] {
		g := &a.Gift
		saysMoreThanLetter := len(g.Moves) > 1 || g.Category != "" || g.Recipient != ""
		if membersOnly && saysMoreThanLetter {
			withheld = true
			continue
		}
		entries = append(entries, giftEntry{a.Number, cmp.Or(g.Ended, s.o.Genesis.Network()), g.Place})
	}
	return entries, withheld
}

// signResult makes sure that a result has a certificate, if this node is the only party. It returns a
// warning for the sender, or "". With dryRun it signs nothing.
func (s Sender) signResult(ctx context.Context, a *audience, dryRun bool) string {
	ballot := a.ID
	q := ballots.BallotQuestion{Ballot: ballot.String()}
	if c, err := s.o.Elections.Certificate(ctx, q, nil); err == nil {
		if s.o.withholdsCertificate(c.Bytes) {
			return certificateWithheld
		}
		return ""
	}
	if a.isMeeting { // signing minutes attests more than the count, so an officer has to do it
		return "the emails carry no certificate, because the minutes are not signed yet"
	}
	if s.o.Genesis.Quorum > 0 || !ballots.OneParty(&s.o.Genesis.Rules) {
		return "the emails carry no certificate, because too few organisations have signed the result so far"
	}

	_, err := s.Elections.Act(ctx, ballots.Act{Action: election.ActionCertify, Ballot: ballot.String(), DryRun: dryRun}, nil)
	if err != nil {
		return "the emails carry no certificate, because the result cannot be signed: " + problem.MessageOf(err)
	}

	const signs = "sending also signs the result in your organisation's name"
	summary, err := ballots.SummaryOf(ctx, s.o.Elections, q, nil)
	withheld := err == nil && s.o.withholdsDocument(summary.Bytes)
	switch {
	case dryRun && withheld:
		return signs + "; " + certificateWithheld
	case dryRun:
		return signs + ", so that each email carries its certificate"
	case withheld:
		return certificateWithheld
	}
	return ""
}

// attacher adds signed proofs to messages as they are sent. The sending loop owns it, and calls it
// without the service's lock, because a receipt can need an answer from peers.
type attacher struct {
	o *Options

	// The files for the last result, which hold until the ledger grows.
	ballot   record.ContentID
	entries  uint64
	result   []attachment
	withheld bool // the result has a certificate that emails must not carry
}

// attach adds the proofs that exist by now, and a sentence about them. A letter is complete without any.
func (at *attacher) attach(ctx context.Context, a *attempt) {
	var proofs []attachment
	var withheld bool
	key := "mail.proof-gift"
	if a.Kind == Result {
		proofs, withheld = at.resultFiles(ctx, a.Subject)
		key = "mail.proof-result"
	} else {
		proofs = at.receipts(ctx, a.Message.Entries)
	}
	if len(proofs) == 0 && !withheld {
		return
	}

	letter := *a.email.Letter // the queue may own the original
	a.email.Letter = &letter
	texts := translations()[locale.Spoken(letter.Language)]
	if withheld {
		letter.Blocks = append(slices.Clip(letter.Blocks), Block{Text: texts.Plain("mail.proof-withheld")})
		return
	}

	letter.Blocks = append(slices.Clip(letter.Blocks), Block{Text: texts.Plain(key)})
	if _, public := at.o.Links(); public != "" {
		link := Block{Text: texts.Plain("mail.proof-check"), URL: public + "/" + letter.Language + "/check#receipts"}
		letter.Blocks = append(letter.Blocks, link)
	}
	a.email.Attachments = append(slices.Clip(proofs), at.foundingFile())
}

func (at *attacher) receipts(ctx context.Context, gifts []giftEntry) (all []attachment) {
	ctx, cancel := context.WithTimeout(ctx, receiptTime)
	defer cancel()

	for _, g := range gifts {
		raw, err := at.o.Receipt(ctx, g.Network, g.Place)
		if err != nil {
			at.o.Log.Warn("a donor's letter goes without a receipt", "error", err)
			continue
		}
		all = append(all, attachment{fmt.Sprintf("donation-%d.receipt", g.Number), raw})
	}
	return all
}

// resultFiles returns a ballot's certificate. It returns no files if there is none, or if it is withheld.
func (at *attacher) resultFiles(ctx context.Context, ballot record.ContentID) (files []attachment, withheld bool) {
	entries := at.o.Entries()
	if at.ballot == ballot && at.entries == entries {
		return at.result, at.withheld
	}

	q := ballots.BallotQuestion{Ballot: ballot.String()}
	c, err := at.o.Elections.Certificate(ctx, q, nil)
	// The mailing's report has already warned that there is no certificate.
	if err != nil {
		return nil, false
	}
	at.ballot = ballot
	at.entries = entries
	at.result = nil
	at.withheld = at.o.withholdsCertificate(c.Bytes)
	if at.withheld {
		return nil, true
	}

	at.result = []attachment{{"certificate.json", c.Bytes}}
	if election.IsSummaryCertificate(c.Bytes) {
		return at.result, false
	}

	// A result's certificate has only the options' IDs. The definition's receipt gives their names.
	if b, err := at.o.Elections.Status(ctx, q, nil); err == nil {
		if raw, err := at.o.Receipt(ctx, b.Ended, b.Defined.Place); err == nil {
			at.result = append(at.result, attachment{"ballot.receipt", raw})
		}
	}
	return at.result, false
}

// foundingFile returns the file with the parties' keys, without which no proof can be verified. The
// public pages give it to anybody.
func (at *attacher) foundingFile() attachment {
	if chain := at.o.Chain; chain != nil && len(chain.Links) > 0 {
		return attachment{handover.ChainFile, chain.Bytes()}
	}
	return attachment{"genesis.json", at.o.Genesis.Bytes()}
}
