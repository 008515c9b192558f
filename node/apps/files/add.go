package files

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"io"
	"os"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/notary"
	"pyvnode/node/base/problem"
	"pyvnode/node/client"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
)

// recordOverhead is an upper bound on the bytes that a record adds to its document: the header, the
// hashes and the proof of work.
const recordOverhead = 512

var errEmpty = problem.Refuse(problem.ClassUsage, "file-empty", "check that the file could be read; an empty one must be allowed explicitly",
	"the file is empty, so nothing was added").Try(problem.GiveOption, "allow-empty")

// Upload is a file to add.
type Upload struct {
	Name    string
	To      []string // names or peer IDs of parties, or AllParties
	Salt    string   // 64 hex digits that make a repeated upload idempotent; random if empty
	Size    int64    // of the content, or -1 if it is unknown
	Content io.Reader

	// AllowEmpty accepts empty content, which usually means that the sender could not read its file.
	AllowEmpty bool
}

// Add stores a file and records it. It refuses as much as it can before it reads the content, and keeps
// nothing of a refused file. It does not wait for the cosigners.
func (s *Service) Add(ctx context.Context, u Upload) (*client.File, error) {
	header, err := s.headerOf(u)
	if err != nil {
		return nil, err
	}
	add := &notary.Statement{Action: notary.Add}
	if add.To, err = s.app.recipients(ctx, u.To); err != nil {
		return nil, err
	}
	if len(add.To) == 0 && len(u.To) > 0 && !slices.Contains(u.To, AllParties) {
		return nil, refuseRecipient("%s is this party, which has the file anyway", s.app.nameOf(ctx, s.app.own))
	}
	if err := s.checkRecordable(*add); err != nil {
		return nil, err
	}
	if err := s.checkRoom(ctx, u, header); err != nil {
		return nil, err
	}

	upload, err := s.app.stage(ctx, header, u.Content)
	if err != nil {
		return nil, err
	}
	defer upload.discard()
	if upload.size == int64(len(header.Line())) && !u.AllowEmpty {
		return nil, errEmpty
	}
	add.SHA256 = upload.sum
	add.Size = upload.size

	// From here on, a caller who leaves must not make it uncertain whether the record was written.
	ctx = context.WithoutCancel(ctx)
	it, err := s.record(ctx, upload.path, add)
	if err != nil {
		return nil, err
	}
	f, err := s.app.describe(ctx, it)
	if err != nil {
		return nil, err
	}
	f.Warnings = s.RecipientWarnings(f)
	f.Warnings = append(f.Warnings, s.app.frozenWarnings(ctx, u.To, "the file")...)
	return f, nil
}

func (s *Service) headerOf(u Upload) (notary.Header, error) {
	if err := notary.CheckName(u.Name); err != nil {
		return notary.Header{}, problem.Refuse(problem.ClassUsage, "file-name", "give the file another name", "%v", err)
	}

	header := notary.Header{Owner: s.app.own, Name: u.Name}
	if u.Salt == "" {
		rand.Read(header.Salt[:])
		return header, nil
	}
	var err error
	if header.Salt, err = ledger.ParseHash(u.Salt); err != nil {
		return notary.Header{}, problem.Refuse(problem.ClassUsage, "usage", "use 32 random bytes", "the salt is not 64 hex digits")
	}
	return header, nil
}

// checkRecordable returns an error if the ledger would refuse the statement, whatever its content.
func (s *Service) checkRecordable(add notary.Statement) error {
	if err := s.ledger.Writer.CheckWritable(notary.Kind); err != nil {
		return err
	}
	if err := records.MayWrite(s.app.reader); err != nil {
		return err
	}

	add.SHA256 = sha256.Sum256(nil)
	add.Size = notary.MaxSize
	request := s.app.sign(&add, time.Now())
	if limit := s.app.host.Genesis().RecordLimit(); len(request.JSON)+recordOverhead > limit {
		return problem.Refuse(problem.ClassUsage, overLimit, "name fewer recipients",
			"the file's record may exceed this network's max_record of %d bytes", limit)
	}
	return nil
}

// checkRoom refuses an upload that is known to be over a limit.
func (s *Service) checkRoom(ctx context.Context, u Upload, header notary.Header) error {
	if u.Size > notary.MaxSize {
		return errTooLarge
	}
	size := int64(len(header.Line())) + max(0, u.Size)
	if err := s.app.limits.checkSpace(s.app.host.Data, size); err != nil {
		return err
	}

	if err := s.app.catchUp(ctx); err != nil || u.Salt != "" {
		return err // A repetition needs no quota, and only its hash can tell.
	}
	return s.app.checkQuota(ctx, s.app.own, holding{}, size)
}

// record commits an upload, and then writes its statement unless the ledger has it. In that order, a
// crash leaves bytes that show as not recorded, and never a record without its bytes.
func (s *Service) record(ctx context.Context, upload string, add *notary.Statement) (item, error) {
	a := s.app
	a.adding.Lock()
	defer a.adding.Unlock()

	request := a.sign(add, time.Now())
	before, err := a.item(ctx, add.FileID())
	if err != nil {
		return item{}, err
	}
	if before.isErasedHere() {
		return item{}, problem.Refuse(problem.ClassFailure, "file-erased", "to add it as a new file, use another salt",
			"the file %s was erased", before.id.Short())
	}
	if err := a.checkQuota(ctx, a.own, before.holding, add.Size); err != nil {
		return item{}, err
	}

	if err = a.disk.commit(upload, OwnDir, before.id); err == nil && before.add == nil {
		err = s.put(ctx, request, before)
	}
	after, lookupErr := a.refresh(ctx, before.id)
	return after, cmp.Or(err, lookupErr)
}

// put writes a statement. If the ledger refuses it, put removes the object that the upload created.
func (s *Service) put(ctx context.Context, request intake.PutRequest, before item) error {
	out, err := s.ledger.Writer.Put(ctx, request)
	if err == nil {
		s.ledger.Hurry(out.Ack.Ref)
		return nil
	}

	// After a failure of the disk, the record may still turn up.
	if before.hasObject() || s.app.reader.Store().Failure() != nil {
		return err
	}
	return errors.Join(err, os.Remove(s.app.disk.path(OwnDir, before.id)))
}

// RecipientWarnings names the recipients that have not answered, and cannot fetch a file now.
func (s *Service) RecipientWarnings(f *client.File) (warnings []string) {
	for _, recipient := range f.Recipients {
		party, err := ledger.ParseOrigin(recipient.Origin)
		if err != nil || !recipient.Received.IsZero() || !recipient.Erased.IsZero() {
			continue
		}
		if !s.app.host.Reachable(party) {
			warnings = append(warnings, recipient.Party+" is offline, and will fetch the file when it is online together with a party that has it")
		}
	}
	return warnings
}
