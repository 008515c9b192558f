package files

import (
	"context"
	"encoding/hex"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/notary"
	"pyvnode/node/core/records/logindex"
)

// The index has these derived rows.
//
//	/i/ID            a file's [summary]
//	/l/LIST/AGE ID   a member of a list
//	/totals          the [totals] of all summaries

const (
	summariesPrefix = "/i/"
	totalsRow       = "/totals"
)

// list names a set of files, which the index keeps with the newest first.
type list string

// The lists of the files and the private records that have a state.
const (
	allFiles   list = "all"
	allRecords list = "records"
)

func withState(s State) list             { return list("state-" + s) }
func lacking(a notary.Action) list       { return list("claim-" + a) }
func undeliveredOf(o ledger.Origin) list { return list("undelivered-" + ownerName(o)) }

func sentToObserver(sender, observer ledger.Origin) list {
	return list("observer-" + ownerName(sender) + "-" + ownerName(observer))
}

func ownerName(o ledger.Origin) string { return hex.EncodeToString(o[:]) }

const fetchPrefix = "fetch-"

// fetchList returns the list in which an item waits to be fetched. Each owner has one for files, and one for documents.
func fetchList(it item) list {
	return list(fmt.Sprint(fetchPrefix, it.add.Action, "-", ownerName(it.add.party)))
}

func (l list) hasDocuments() bool {
	return strings.HasPrefix(string(l), fetchPrefix+string(notary.Put))
}
func (l list) isForFetching() bool { return strings.HasPrefix(string(l), fetchPrefix) }

// mainList returns the list in which users find an item.
func mainList(it item) list {
	if it.isDocument() {
		return allRecords
	}
	return allFiles
}

func (l list) prefix() string { return "/l/" + string(l) + "/" }

// idAtEnd returns the ID with which the name of a row ends.
func idAtEnd(name string) (ledger.Hash, error) {
	return ledger.ParseHash(name[max(0, len(name)-2*ledger.HashSize):])
}

// summary is the outcome of the last comparison of a file's statements with the disk.
type summary struct {
	Lists []list `json:"lists,omitempty"`
	Added int64  `json:"added,omitempty"` // in Unix milliseconds
	Owner string `json:"owner,omitempty"` // see [ownerName]
	Usage int64  `json:"usage,omitempty"` // see [holding.usage]
	Disk  string `json:"disk,omitempty"`  // see [holding.fingerprint]
}

// summarise returns a file's summary, apart from its delivery.
func summarise(it item) summary {
	s := summary{Usage: it.usage(), Disk: it.fingerprint()}
	if s.Usage > 0 {
		s.Owner = ownerName(it.owner())
	}
	if it.add != nil {
		s.Added = it.add.time.UnixMilli()
	}

	state := it.state()
	if state != "" {
		s.Lists = append(s.Lists, mainList(it))
	}
	if slices.ContainsFunc(stateWarnings, func(w stateWarning) bool { return w.state == state }) {
		s.Lists = append(s.Lists, withState(state))
	}
	if action := it.missingClaim(); action != "" {
		s.Lists = append(s.Lists, lacking(action))
	}
	if it.isWanted() {
		s.Lists = append(s.Lists, fetchList(it))
	}
	return s
}

// row returns the name of the row that makes the file a member of a list.
func (s summary) row(of list, id ledger.Hash) string {
	return fmt.Sprintf("%s%016x%v", of.prefix(), ^uint64(s.Added), id)
}

// totals adds up the summaries.
type totals struct {
	Members map[list]int     `json:"members"`
	Usage   map[string]int64 `json:"usage"` // by [ownerName]
}

func readTotals(ctx context.Context, v *logindex.View) (totals, error) {
	t := totals{Members: map[list]int{}, Usage: map[string]int64{}}
	return t, v.Get(ctx, totalsRow, &t)
}

func readSummary(ctx context.Context, v *logindex.View, id ledger.Hash) (s summary, err error) {
	err = v.Get(ctx, summariesPrefix+id.String(), &s)
	return s, err
}

// writeSummary replaces a file's summary, with its lists and the totals. It reports whether that changes anything.
func writeSummary(ctx context.Context, v *logindex.View, id ledger.Hash, next summary) (changed bool, err error) {
	isEmpty := next.Lists == nil && next.Disk == ""
	if isEmpty {
		next = summary{}
	}
	old, err := readSummary(ctx, v, id)
	if err != nil || reflect.DeepEqual(old, next) {
		return false, err
	}
	t, err := readTotals(ctx, v)
	if err != nil {
		return false, err
	}

	rows := map[string]any{summariesPrefix + id.String(): next, totalsRow: &t}
	if isEmpty {
		rows[summariesPrefix+id.String()] = nil
	}
	for _, of := range old.Lists {
		rows[old.row(of, id)] = nil
		t.Members[of]--
	}
	for _, of := range next.Lists {
		rows[next.row(of, id)] = true
		t.Members[of]++
	}
	t.Usage[old.Owner] -= old.Usage
	t.Usage[next.Owner] += next.Usage
	maps.DeleteFunc(t.Members, func(_ list, n int) bool { return n == 0 })
	return true, v.Write(ctx, rows)
}
