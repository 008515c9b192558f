package files

import (
	"fmt"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/notary"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/logindex"
)

// The index has these rows for each file that a verified statement is about.
//
//	/f/ID ACTION PLACE           a statement of which only a party's first counts, because anybody can store it again
//	/d/ID ACTION PLACE           a decision to erase or keep that is bound to its record, of which the last counts
//	/h/ID ACTION PLACE           a share
//	/f/ID more PLACE             each decision and share again, so that most lookups need only one scan
//	/s/LOG/HEIGHT MARK ID PLACE  every undisputed statement, in the order of its log
//	/q/ID PLACE                  every disputed statement

// hasMore is the action in the rows that point to decisions and shares.
const hasMore notary.Action = "more"

// The marks of the rows in the order of a log.
const (
	markReceived = 'r' // Its confirmation changes no summary.
	markOther    = 'o'
)

func firstsPrefix(id ledger.Hash) string    { return "/f/" + string(id[:]) }
func decisionsPrefix(id ledger.Hash) string { return "/d/" + string(id[:]) }

func sharesPrefix(id ledger.Hash) string { return "/h/" + string(id[:]) }

func newsPrefix(network ledger.Hash, writer ledger.Origin) string {
	return fmt.Sprintf("/s/%s/%x/", network.Short(), writer[:])
}

const disputedPrefix = "/q/"

// maxShares is the number of a log's shares that count for one file. It bounds the cost of a lookup.
const maxShares = notary.MaxRecipients

// layoutFor returns the layout of a node's index. Its summaries depend on the node's network and key.
func layoutFor(network ledger.Hash, own ledger.Origin) logindex.Layout {
	return logindex.Layout{
		Name:    "index of files",
		Dir:     IndexDir,
		Version: fmt.Sprintf("v3-%s-%x", network.Short(), own[:6]),
		Derives: true,
		IsBusy:  true,
		Rows: func(g *ledger.Genesis, e *ledger.Entry, rows *logindex.Rows) error {
			if g.Names(e.Header.Origin) || e.Header.Origin == own { // anybody can write to an open network
				addRows(e, rows)
			}
			return nil
		},
	}
}

func addRows(e *ledger.Entry, rows *logindex.Rows) {
	s := notary.Of(e)
	if s == nil {
		return
	}
	mark := markOther
	if s.Action == notary.Received {
		mark = markReceived
	}
	for _, id := range s.FileIDs() {
		addHistoryRows(s, id, rows)
		if rows.IsDisputed {
			rows.Add(disputedPrefix + id.String())
		} else {
			rows.Add(fmt.Sprintf("%s%016x%c%v", newsPrefix(e.Header.Network, e.Header.Origin), e.Header.Height, mark, id))
		}
	}
}

// addHistoryRows adds the rows that [historyReader.read] needs of a statement about a file.
func addHistoryRows(s *notary.Statement, id ledger.Hash, rows *logindex.Rows) {
	switch {
	case s.Action == notary.Share:
		rows.Add(sharesPrefix(id) + string(s.Action))
	case s.IDs != nil && s.Action != notary.Received:
		rows.Add(decisionsPrefix(id) + string(s.Action))
	default:
		rows.Add(firstsPrefix(id) + string(s.Action))
		return
	}
	rows.Add(firstsPrefix(id) + string(hasMore))
}

// claim locates a statement about a file. It is confirmed, or can still be.
type claim struct {
	logindex.Match
	action    notary.Action
	party     ledger.Origin // the writer's key in the current network
	confirmed bool
}

// statement is a claim that adds a file or a document, or shares it, with its contents.
type statement struct {
	*notary.Statement
	claim
	id         ledger.Hash // of the file
	network    ledger.Hash
	place      records.Place
	time       time.Time       // by the writer's clock
	recipients []ledger.Origin // the keys that To has in the current network
}

// history is what the ledger says about one file.
type history struct {
	add    *statement   // nil if there is none
	shares []*statement // those whose writers the file concerns; only this party's own can be unconfirmed
	claims []claim      // oldest first
}

// original returns the owner, and the recipients that it named at first.
func (h history) original() []ledger.Origin {
	return slices.Concat([]ledger.Origin{h.add.party}, h.add.recipients)
}

// concerns reports whether a key is that of the owner or a recipient of a recorded file.
func (h history) concerns(key ledger.Origin) bool {
	return h.add.party == key || h.senders(key) != nil
}

// senders returns the parties that have named a key as a recipient.
func (h history) senders(key ledger.Origin) (parties []ledger.Origin) {
	for _, s := range h.deliveries() {
		if slices.Contains(s.recipients, key) {
			parties = append(parties, s.party)
		}
	}
	return parties
}

// deliveries returns the statements that name recipients.
func (h history) deliveries() []*statement { return append([]*statement{h.add}, h.shares...) }

// sources returns the parties that may send the file to a key, starting with the owner. Only the party that has
// added a recipient serves it. A holder can also fetch a lost copy back from those with which it has shared it.
func (h history) sources(key ledger.Origin) (parties []ledger.Origin) {
	if original := h.original(); slices.Contains(original, key) {
		parties = original
	}
	parties = append(parties, h.senders(key)...)
	for _, s := range h.shares {
		if s.party == key {
			parties = append(parties, s.recipients...)
		}
	}

	seen := map[ledger.Origin]bool{key: true}
	return slices.DeleteFunc(parties, func(party ledger.Origin) bool {
		isRepeat := seen[party]
		seen[party] = true
		return isRepeat
	})
}

// has reports whether a party has made a claim, which may be unconfirmed.
func (h history) has(party ledger.Origin, action notary.Action) bool {
	return slices.ContainsFunc(h.claims, func(c claim) bool { return c.party == party && c.action == action })
}

// last returns a party's last claim with one of some actions, or the zero value.
func (h history) last(party ledger.Origin, onlyConfirmed bool, actions ...notary.Action) claim {
	for _, c := range slices.Backward(h.claims) {
		if c.party == party && slices.Contains(actions, c.action) && (c.confirmed || !onlyConfirmed) {
			return c
		}
	}
	return claim{}
}

// decision returns the later of a party's claims to have erased and to keep the file. It may be unconfirmed.
func (h history) decision(party ledger.Origin) notary.Action {
	return h.last(party, false, notary.Erased, notary.Kept).action
}

// confirmedDecision is like [history.decision], for the confirmed claims.
func (h history) confirmedDecision(party ledger.Origin) claim {
	return h.last(party, true, notary.Erased, notary.Kept)
}

// isWithdrawn reports whether the owner's erasure of a recorded file is confirmed.
func (h history) isWithdrawn() bool { return h.confirmedDecision(h.add.party).action == notary.Erased }

// isOffered reports whether the owner lets the file be fetched. An erasure suspends that even before it is
// confirmed, because a node that has just synced counts the confirmations later.
func (h history) isOffered() bool {
	return h.add != nil && h.add.confirmed && !h.isWithdrawn() && h.decision(h.add.party) != notary.Erased
}
