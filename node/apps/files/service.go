package files

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/notary"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/client"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/ledgerapi"
	"pyvnode/node/core/records/logindex"
)

// minPrefix is the number of hex digits that an abbreviated ID must have.
const minPrefix = 4

// Service has the actions of one user. It checks no roles: package operations does.
type Service struct {
	app    *App
	ledger *ledgerapi.Service
}

// Service returns the actions for the user of a ledger service.
func (a *App) Service(l *ledgerapi.Service) *Service { return &Service{app: a, ledger: l} }

// Ref names a file.
type Ref struct {
	ID string `json:"id"` // the file's ID, or at least its first four digits
}

// find returns the file that a reference names.
func (s *Service) find(ctx context.Context, ref Ref) (item, error) {
	prefix := strings.ToLower(ref.ID)
	isHex := strings.Trim(prefix, "0123456789abcdef") == ""
	if len(prefix) < minPrefix || !isHex { // The message reaches the journal, so it must not quote a name.
		return item{}, problem.Refuse(problem.ClassUsage, "usage", "", "give at least the first %d digits of the file's ID", minPrefix)
	}
	all, err := s.app.withPrefix(ctx, prefix)
	switch {
	case err != nil:
		return item{}, err
	case len(all) == 0:
		return item{}, problem.Refuse(problem.ClassNotFound, "not-found", "list this party's files",
			"this party neither owns nor was sent a file with the ID %q", record.Shorten(ref.ID)).Try(problem.ListFiles)
	case len(all) > 1:
		return item{}, problem.Refuse(problem.ClassUsage, "ambiguous", "give more digits", "the IDs of %d files begin with %s", len(all), prefix)
	}
	return all[0], nil
}

// withPrefix returns the files that have a state, and whose IDs begin with some hex digits.
func (l *library) withPrefix(ctx context.Context, prefix string) (all []item, err error) {
	if id, err := ledger.ParseHash(prefix); err == nil {
		it, err := l.item(ctx, id)
		if err != nil || it.state() == "" {
			return nil, err
		}
		return []item{it}, nil
	}

	if err := l.catchUp(ctx); err != nil {
		return nil, err
	}
	for it, err := range l.items(ctx, logindex.Forward(summariesPrefix+prefix)) {
		if err != nil {
			return nil, err
		}
		if it.state() != "" {
			all = append(all, it)
		}
	}
	return all, nil
}

// withKey returns the private records of a key that this party has written or was sent, oldest first.
func (s *Service) withKey(ctx context.Context, ref KeyRef) (all []item, err error) {
	req := ledgerapi.HistoryRequest{Kind: ref.Kind, Key: []byte(ref.Key)}
	if s.app.copied.Missing(ctx) != nil {
		return nil, problem.Refuse(problem.ClassFailure, problem.EarlierMissing, "list the private records, and give their IDs instead",
			"this node lacks an earlier network's ledger, so it cannot find all records of a key")
	}
	if s.app.isPaused() {
		return nil, problem.Refuse(problem.ClassFailure, "file-paused", "try again when the node has caught up, or give the records' IDs instead",
			"this node is paused and may lack its own newest records, so it cannot find all records of a key")
	}
	for isFirst := true; isFirst || req.After != ""; isFirst = false {
		page, err := ledgerapi.History(ctx, s.app.host.Keys, nil, req, nil)
		if err != nil {
			return nil, err
		}
		for _, row := range page.Rows {
			if row.Private == "" {
				continue
			}
			found, err := s.app.withPrefix(ctx, row.ID)
			if err != nil {
				return nil, err
			}
			all = append(all, found...)
		}
		req.After = page.Next
	}

	if all == nil { // The message reaches the journal, so it must not quote the key.
		return nil, problem.Refuse(problem.ClassNotFound, "not-found", "a document whose record was dropped has no key, and is listed as not recorded",
			"the ledger has no private record with this kind and key that this party wrote or was sent")
	}
	return all, nil
}

func (l *library) describeAll(ctx context.Context, all []item) (*client.FilePage, error) {
	page := &client.FilePage{Rows: []client.File{}}
	for _, it := range all {
		f, err := l.describe(ctx, it)
		if err != nil {
			return nil, err
		}
		page.Rows = append(page.Rows, *f)
	}
	return page, nil
}

// Show describes one file.
func (s *Service) Show(ctx context.Context, ref Ref, _ problem.Progress) (*client.File, error) {
	it, err := s.find(ctx, ref)
	if err != nil {
		return nil, err
	}
	return s.app.describe(ctx, it)
}

// describeChanged describes a file that the user has just changed.
func (s *Service) describeChanged(ctx context.Context, before item) (*client.File, error) {
	ctx = context.WithoutCancel(ctx)
	it, err := s.app.refresh(ctx, before.id)
	if err != nil {
		return nil, err
	}
	return s.app.describe(ctx, it)
}

// ListRequest selects a page of files.
type ListRequest struct {
	Pending bool   `json:"pending,omitempty"` // only the files and private records that are to erase
	Records bool   `json:"records,omitempty"` // private records instead of files
	KeyRef         // all private records of one key, oldest first
	After   string `json:"after,omitempty"` // the value of next in the previous page
	Rows    int    `json:"rows,omitempty"`  // 0 means all
}

// List returns the files that this party owns or was sent, newest first.
func (s *Service) List(ctx context.Context, req ListRequest, _ problem.Progress) (*client.FilePage, error) {
	if req.KeyRef != (KeyRef{}) {
		all, err := s.withKey(ctx, req.KeyRef)
		if err != nil {
			return nil, err
		}
		return s.app.describeAll(ctx, all)
	}

	page := &client.FilePage{Rows: []client.File{}}
	if s.app.isUnused(ctx) && req.After == "" {
		return page, nil
	}
	rows, err := s.app.rowsOf(ctx, req)
	if err != nil {
		return nil, err
	}

	for it, err := range s.app.items(ctx, rows) {
		switch {
		case err != nil:
			return nil, err
		case it.state() == "" || (req.Pending && it.state() != ToErase):
			continue
		case req.Rows > 0 && len(page.Rows) == req.Rows:
			page.Next = page.Rows[req.Rows-1].ID
			return page, nil
		}
		f, err := s.app.describe(ctx, it)
		if err != nil {
			return nil, err
		}
		page.Rows = append(page.Rows, *f)
	}
	return page, nil
}

// rowsOf returns the rows of the index at which a request's page begins.
func (l *library) rowsOf(ctx context.Context, req ListRequest) (rows logindex.Span, err error) {
	of := allFiles
	switch {
	case req.Pending:
		of = withState(ToErase)
	case req.Records:
		of = allRecords
	}
	rows = logindex.Forward(of.prefix())
	if err := l.catchUp(ctx); err != nil || req.After == "" {
		return rows, err
	}

	var last summary
	id, badID := ledger.ParseHash(req.After)
	err = l.read(ctx, func(v *logindex.View) error {
		last, err = readSummary(ctx, v, id)
		return err
	})
	isListed := slices.Contains(last.Lists, allFiles) || slices.Contains(last.Lists, allRecords)
	if err == nil && (badID != nil || !isListed) {
		err = problem.Refuse(problem.ClassUsage, "usage", "start again without it", "after is not a file in the list")
	}
	rows.Skip(last.row(of, id))
	return rows, err
}

// Receipt returns the receipt of a file, with its header line and the cosigners' sightings.
func (s *Service) Receipt(ctx context.Context, ref Ref, _ problem.Progress) (*client.Receipt, error) {
	it, err := s.find(ctx, ref)
	if err != nil {
		return nil, err
	}
	if it.add == nil {
		return nil, errNotRecorded(it)
	}

	// The salt and the name exist only in the object, and a damaged one may have wrong ones.
	f, header, err := s.open(ctx, it)
	if err != nil {
		return nil, err
	}
	_ = f.Close() // it was only read

	lookup := ledgerapi.Lookup{Ref: records.PinnedRef(it.add.place), Kind: cmp.Or(it.add.Kind, notary.Kind), Seen: true, Network: it.add.network}
	receipt, err := s.receipts().Receipt(ctx, lookup)
	if err != nil {
		return nil, err
	}
	if it.isDocument() && receipt.Content == "" {
		return nil, errWasErased(it)
	}
	receipt.File = header.String()
	return receipt, nil
}

// receipts returns the service that makes the receipts of files.
func (s *Service) receipts() *ledgerapi.Service {
	if !s.app.hasOnlyLastCopy() {
		return s.ledger
	}
	inCopy := *s.ledger
	inCopy.Reader = s.app.copied
	inCopy.EarliestReceipts = func(ended ledger.Hash) records.Receipts {
		return s.ledger.EarliestReceipts(cmp.Or(ended, s.app.copied.Genesis().Network()))
	}
	return &inCopy
}

// AwaitReceipt is like [Service.Receipt], but first waits for the cosigners until ctx is done.
func (s *Service) AwaitReceipt(ctx context.Context, ref Ref, p problem.Progress) (*client.Receipt, error) {
	it, err := s.find(ctx, ref)
	if err != nil {
		return nil, err
	}

	if it.add != nil && it.add.network == s.app.host.Genesis().Network() {
		at := it.add.place
		s.app.host.Live.Await(ctx, func() bool {
			return s.app.host.Genesis().Quorum == 0 || s.app.host.Live.Standing(at.Origin, at.Seq, at.Hash).Confirmed
		})
		if err := records.AwaitReceipt(ctx, s.ledger.Receipts(ledger.Hash{}), store.Ref{Origin: at.Origin, Seq: at.Seq}); err != nil {
			return nil, err
		}
	}
	return s.Receipt(ctx, ref, p)
}

// Check hashes all files, so that the node's warnings include the damaged ones.
func (s *Service) Check(ctx context.Context, _ struct{}, p problem.Progress) (struct{}, error) {
	if err := s.app.check(ctx, p); err != nil {
		return struct{}{}, err
	}
	return struct{}{}, s.app.updateWarnings(ctx)
}
