package files

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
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
	if id, err := ledger.ParseHash(prefix); err == nil {
		if it, err := s.app.item(ctx, id); err != nil || it.state(s.app.own) != "" {
			return it, err
		}
	}

	all, err := s.app.items(ctx)
	if err != nil {
		return item{}, err
	}
	all = slices.DeleteFunc(all, func(it item) bool { return !strings.HasPrefix(it.id.String(), prefix) })
	switch len(all) {
	case 0:
		return item{}, problem.Refuse(problem.ClassNotFound, "not-found", "list this party's files",
			"this party neither owns nor was sent a file with the ID %q", record.Shorten(ref.ID)).Try(problem.ListFiles)
	case 1:
		return all[0], nil
	}
	return item{}, problem.Refuse(problem.ClassUsage, "ambiguous", "give more digits", "the IDs of %d files begin with %s", len(all), prefix)
}

// Show describes one file.
func (s *Service) Show(ctx context.Context, ref Ref, _ problem.Progress) (*client.File, error) {
	it, err := s.find(ctx, ref)
	if err != nil {
		return nil, err
	}
	return s.app.describe(ctx, it), nil
}

// ListRequest selects a page of files.
type ListRequest struct {
	Pending bool   `json:"pending,omitempty"` // only the files that are to erase
	After   string `json:"after,omitempty"`   // the value of next in the previous page
	Rows    int    `json:"rows,omitempty"`    // 0 means all
}

// List returns the files that this party owns or was sent, newest first.
func (s *Service) List(ctx context.Context, req ListRequest, _ problem.Progress) (*client.FilePage, error) {
	all, err := s.app.settledItems(ctx)
	if err != nil {
		return nil, err
	}

	if req.After != "" {
		i := slices.IndexFunc(all, func(it item) bool { return it.id.String() == req.After })
		if i < 0 {
			return nil, problem.Refuse(problem.ClassUsage, "usage", "start again without it", "after is not a file in the list")
		}
		all = all[i+1:]
	}
	if req.Pending {
		all = slices.DeleteFunc(all, func(it item) bool { return it.state(s.app.own) != ToErase })
	}

	page := &client.FilePage{Rows: []client.File{}}
	if req.Rows > 0 && len(all) > req.Rows {
		all = all[:req.Rows]
		page.Next = all[len(all)-1].id.String()
	}
	for _, it := range all {
		page.Rows = append(page.Rows, *s.app.describe(ctx, it))
	}
	return page, nil
}

// describe returns a file as users see it.
func (l *library) describe(ctx context.Context, it item) *client.File {
	f := &client.File{ID: it.id.String(), State: string(it.state(l.own)), Size: it.size, Recipients: []client.FileParty{}}
	if it.hasObject() {
		f.Name = l.disk.name(it.dir, it.id)
	}
	if it.add == nil {
		return f
	}

	former := l.reader.FormerNames(ctx)
	party := func(key ledger.Origin) client.FileParty {
		return client.FileParty{
			Origin:   key.String(),
			Party:    cmp.Or(l.reader.Genesis().Parties[key], former[key], key.String()),
			Own:      key == l.own,
			Received: it.said(key, notary.Received),
			Erased:   it.said(key, notary.Erased),
			CutOff:   key != l.own && !l.mayExchange(ctx, key),
		}
	}

	f.Size = it.add.Size
	f.Added = it.add.time.UTC()
	f.Ref = records.PlaceRef(it.add.network, store.Ref{Origin: it.add.place.Origin, Seq: it.add.place.Seq})
	f.Owner = party(it.add.party)
	for _, key := range it.add.recipients {
		f.Recipients = append(f.Recipients, party(key))
	}
	slices.SortFunc(f.Recipients, func(a, b client.FileParty) int { return strings.Compare(a.Party, b.Party) })
	return f
}

// Download is the verified content of a file. The caller must close it.
type Download struct {
	*io.SectionReader
	io.Closer
	ID   ledger.Hash
	Name string
}

// Open verifies a file, and returns its content.
func (s *Service) Open(ctx context.Context, ref Ref) (*Download, error) {
	it, err := s.find(ctx, ref)
	if err != nil {
		return nil, err
	}
	f, header, err := s.open(ctx, it)
	if err != nil {
		return nil, err
	}

	start := int64(len(header.Line()))
	return &Download{SectionReader: io.NewSectionReader(f, start, it.size-start), Closer: f, ID: it.id, Name: header.Name}, nil
}

func (s *Service) open(ctx context.Context, it item) (*os.File, notary.Header, error) {
	if !it.hasObject() {
		return nil, notary.Header{}, s.absent(it)
	}
	if it.add == nil {
		return s.openUnrecorded(it)
	}

	f, header, err := s.app.disk.openVerified(ctx, it.dir, it.add)
	if errors.Is(err, notary.ErrMismatch) {
		err = problem.Refuse(problem.ClassBad, "file-damaged", refetchHint, "this node's copy of the file %s is damaged", it.id.Short())
	}
	if err != nil {
		return nil, notary.Header{}, errors.Join(err, s.app.refresh(ctx))
	}
	return f, header, nil
}

// openUnrecorded opens an object that has no statement to check it against, so that its owner can add
// it again.
func (s *Service) openUnrecorded(it item) (*os.File, notary.Header, error) {
	f, err := os.Open(s.app.disk.path(it.dir, it.id))
	if err != nil {
		return nil, notary.Header{}, err
	}
	header, err := notary.ReadHeader(f)
	if err != nil {
		return nil, notary.Header{}, errors.Join(err, f.Close())
	}
	return f, header, nil
}

// absent explains why the node has no object of a file.
func (s *Service) absent(it item) error {
	switch it.state(s.app.own) {
	case Waiting:
		return problem.Refuse(problem.ClassFailure, "file-waiting", "keep this node online together with a party that has it",
			"the file %s has not arrived yet", it.id.Short())
	case Missing, NotRecorded, Unknown:
		s.app.noteChange()
		return problem.Refuse(problem.ClassFailure, "file-missing", refetchHint, "the file %s is missing from this node's disk", it.id.Short())
	}
	return problem.Refuse(problem.ClassNotFound, "file-erased", "", "the file %s was erased", it.id.Short())
}

// Receipt returns the receipt of a file, with its header line and the cosigners' sightings.
func (s *Service) Receipt(ctx context.Context, ref Ref, _ problem.Progress) (*client.Receipt, error) {
	it, err := s.find(ctx, ref)
	if err != nil {
		return nil, err
	}
	if it.add == nil {
		hint := "download it, and add it again"
		if it.mayLackRecord {
			hint = "keep the file, and wait until this node has caught up, because its ledger may be incomplete"
		}
		return nil, problem.Refuse(problem.ClassNotFound, "file-not-recorded", hint, "the ledger has no record of the file %s", it.id.Short())
	}

	// The salt and the name exist only in the object, and a damaged one may have wrong ones.
	f, header, err := s.open(ctx, it)
	if err != nil {
		return nil, err
	}
	_ = f.Close() // it was only read

	lookup := ledgerapi.Lookup{Ref: records.PinnedRef(it.add.place), Kind: notary.Kind, Seen: true, Network: it.add.network}
	receipt, err := s.ledger.Receipt(ctx, lookup)
	if err != nil {
		return nil, err
	}
	receipt.File = header.String()
	return receipt, nil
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
	return struct{}{}, s.app.refresh(ctx)
}
