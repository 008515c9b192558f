package inspect

import (
	"cmp"
	"encoding/json"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/book/bookshelf"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ballotindex"
	"pyvnode/ledger/record"
	"pyvnode/ledger/recount"
)

// scope says what a [File] is about. For a browser's proof, the scope comes from labels in the file
// that no signature covers.
type scope struct {
	subject   record.ContentID // a ballot or book; zero if the file names none
	personal  bool             // it proves a vote or a book entry, as opposed to a result
	kind      string           // see [Receipt.Kind]
	dismissed bool             // the visitor has dismissed a warning about this proof
}

func scopeOf(f File) scope {
	raw := withUnixLines([]byte(f.Text))
	if r, err := parseLedgerReceipt(raw); err == nil {
		return scopeOfEntry(r.Entry)
	}

	var labels struct {
		VoteProof int `json:"vote_proof"`
		Ballot    record.ContentID
		Kind      string
		Dismissed string
		Document  struct{ Ballot record.ContentID } // of a certificate
	}
	if json.Unmarshal(raw, &labels) != nil {
		return scope{}
	}
	if labels.VoteProof != 0 {
		labels.Kind = "vote"
	}
	return scope{
		subject:   cmp.Or(labels.Document.Ballot, labels.Ballot),
		personal:  labels.VoteProof != 0,
		kind:      labels.Kind,
		dismissed: f.Saved && labels.Dismissed != "",
	}
}

func scopeOfEntry(e *ledger.Entry) scope {
	if event := ballotindex.EventOf(&election.Decoder{Network: e.Header.Network}, e, false); event != nil {
		if event.Definition != nil {
			return scope{subject: event.Definition.ID}
		}
		return scope{subject: event.Ballot, personal: event.Action == election.ActionCast}
	}
	if event := bookshelf.EventOf(new(record.Checker), e); event != nil {
		return scope{subject: event.Book, personal: true}
	}
	return scope{}
}

// addReceipt lists a file. It affects the outcome only if it concerns the subject that the visitor
// asked about, which is zero for the whole ledger.
func (r *Report) addReceipt(f File, state recount.Presence, asked record.ContentID) {
	var none record.ContentID
	about := scopeOf(f)
	receipt := Receipt{Name: f.Name, State: state, Kind: about.kind}
	usable := state != Foreign && state != Invalid
	hasReceipt := r.receiptFlag(about.subject)
	elsewhere := asked != none && about.subject != none && about.subject != asked && hasReceipt == nil

	ofOtherSubject := usable && elsewhere
	savedButUnusable := !usable && f.Saved
	if ofOtherSubject || savedButUnusable {
		r.Others = append(r.Others, receipt)
		r.Noted = r.Noted || (!f.Saved && state != recount.Present)
		return
	}

	r.Receipts = append(r.Receipts, receipt)
	if usable && about.personal && hasReceipt != nil {
		*hasReceipt = true
	}

	switch {
	case state == recount.Present:
	case about.dismissed && (about.personal || asked == none):
		// The visitor has already dismissed a warning about this proof, so the mismatch is only
		// noted. The exception is the proof of a result, which still affects the recount of its own
		// ballot.
		r.Noted = true
	case state == recount.Contradicted:
		r.conclude(Rewritten)
	case state == recount.Absent:
		r.conclude(LacksReceipt)
	case state == Equivocated && f.Saved:
		r.Noted = true
	case state == Equivocated:
		r.conclude(Forked)
	default:
		r.conclude(UnusableFile)
	}
}

// receiptFlag returns the field HasReceipt of a ballot or book, or nil if that was not recounted.
func (r *Report) receiptFlag(id record.ContentID) *bool {
	if i := slices.IndexFunc(r.Ballots, func(b Ballot) bool { return b.id == id }); i >= 0 {
		return &r.Ballots[i].HasReceipt
	}
	if i := slices.IndexFunc(r.Books, func(b Book) bool { return slices.Contains(b.ids, id) }); i >= 0 {
		return &r.Books[i].HasReceipt
	}
	return nil
}
