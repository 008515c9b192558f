package files

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/notary"
	"pyvnode/node/base/problem"
	"pyvnode/node/client"
	"pyvnode/node/core/backup"
)

// EraseRequest asks to erase a file from this node.
type EraseRequest struct {
	Ref
	DryRun bool `json:"dry_run,omitempty"` // only report what would remain
}

// Erase replaces a file with a marker, so that the node never fetches it again. The node says so in the
// ledger as soon as it can write. If this party owns the file, that asks the recipients to erase it too.
func (s *Service) Erase(ctx context.Context, req EraseRequest, _ problem.Progress) (*client.FileErasure, error) {
	a := s.app
	it, err := s.find(ctx, req.Ref)
	if err != nil {
		return nil, err
	}
	_ = a.sweep(ctx, false) // It finds stray copies. An erasure must work even if that fails.
	a.adding.Lock()         // an upload of the same file may be between its commit and its record
	defer a.adding.Unlock()
	if it, err = a.item(ctx, it.id); err != nil {
		return nil, err
	}

	f, err := a.describe(ctx, it)
	if err != nil {
		return nil, err
	}
	erasure := &client.FileErasure{File: *f, Remaining: s.remaining(ctx, it, f)}
	if req.DryRun {
		return erasure, nil
	}

	ctx = context.WithoutCancel(ctx)
	err = a.erase(ctx, it)
	_, lookupErr := a.refresh(ctx, it.id)
	if err != nil {
		return nil, fmt.Errorf("erase the file: %w", err)
	}
	erasure.File.State = string(Erased)
	erasure.File.Name = ""
	return erasure, lookupErr
}

// KeyRef names the private records of a key.
type KeyRef struct {
	Kind string `json:"kind,omitempty"`
	Key  string `json:"key,omitempty"`
}

// Erasures is the result of erasing the private records of a key.
type Erasures struct {
	Rows []client.FileErasure `json:"rows"`
}

// EraseKey erases those private records of a key that this node has not erased yet. With an error, it returns those
// that it has erased.
func (s *Service) EraseKey(ctx context.Context, key KeyRef, p problem.Progress) (*Erasures, error) {
	all, err := s.withKey(ctx, key)
	if err != nil {
		return nil, err
	}
	done := &Erasures{Rows: []client.FileErasure{}}
	for _, it := range all {
		if it.state() == Erased {
			continue
		}
		erasure, err := s.Erase(ctx, EraseRequest{Ref: Ref{ID: it.id.String()}}, p)
		if err != nil {
			return done, err
		}
		done.Rows = append(done.Rows, *erasure)
	}
	return done, nil
}

// MayAsk reports whether other parties can learn of this party's erasures. They cannot once its key has
// left the network or is frozen.
func (s *Service) MayAsk(ctx context.Context) bool { return s.app.mayExchange(ctx, s.app.own) }

// remaining returns a sentence for each trace of a file that an erasure on this node leaves.
func (s *Service) remaining(ctx context.Context, it item, f *client.File) []string {
	var all []string
	switch {
	case it.add == nil:
	case it.isDocument():
		all = append(all, "The record stays in the ledger, with its writer, kind, key, rough size, time, recipients and salted hash.")
	default:
		all = append(all, "The record stays in the ledger, with the file's owner, size, time, recipients and salted hash.")
	}
	if it.isDocument() {
		all = append(all, "Receipts have the whole document. They stay wherever people saved them, as do the copies that programs have read.")
	} else {
		all = append(all, "Receipts and downloads stay wherever people saved them. A receipt has the file's name, and can confirm a copy.")
	}

	if w := s.ledger.OutOfTouch(); w != nil && f.Key != "" {
		all = append(all, "This node may lack newer records of this key, so erase the key again when it has caught up: "+w.Message+".")
	}
	if t, err := s.app.totals(ctx); err == nil && it.add != nil && t.Members[withState(NotRecorded)]+t.Members[withState(Unknown)] > 0 {
		all = append(all, "This node also has files or documents without a record. One of them may be a copy, so look through those.")
	}
	if notice := backup.ErasureNotice(s.app.host.Data); notice != "" {
		all = append(all, notice)
	}
	all = append(all, "Backups that were downloaded or copied elsewhere keep the file.")

	switch {
	case it.add != nil:
		return slices.Concat(all, s.otherCopies(ctx, it, f), s.strandedRecipients(ctx, it))
	case it.mayLackRecord:
		return append(all, "This node's ledger may be incomplete. "+
			"If the file's record arrives, the other parties learn of this erasure, and may erase their copies too.")
	}
	return all
}

// otherCopies returns sentences that name the other parties that have not said that they erased a file.
func (s *Service) otherCopies(ctx context.Context, it item, f *client.File) []string {
	mayAsk := s.MayAsk(ctx)
	var silent, keeping, cutOff, observers []string
	for _, p := range append([]client.FileParty{f.Owner}, f.Recipients...) {
		switch {
		case p.Own || !p.Erased.IsZero():
		case !p.Kept.IsZero():
			keeping = append(keeping, p.Party)
		case p.Observer:
			observers = append(observers, p.Party)
		case mayAsk && p.CutOff:
			cutOff = append(cutOff, p.Party)
		default:
			silent = append(silent, p.Party)
		}
	}

	var all []string
	switch {
	case len(silent) == 0:
	case s.app.host.Observer() && s.app.mayReceive(ctx, s.app.own):
		all = append(all, "An observer cannot write to the ledger, so the parties do not learn of this erasure.")
	case !it.isOwn() && !it.isWithdrawn():
		all = append(all, "Only its owner's erasure asks the other holders to erase it, and "+f.Owner.Party+" owns it. "+
			"Ask them yourself: "+strings.Join(silent, ", ")+".")
	case mayAsk:
		all = append(all, "These parties have not said that they erased it: "+strings.Join(silent, ", ")+".")
		if s.app.host.MayWrite() != nil {
			all = append(all, "They learn of this erasure only when this node can write to the ledger again.")
		}
	default:
		all = append(all, "This node cannot ask other parties to erase it, because its key has left the network or is frozen. "+
			"Ask them yourself: "+strings.Join(silent, ", ")+".")
	}
	if len(keeping) > 0 {
		all = append(all, "These parties say that they keep it: "+strings.Join(keeping, ", ")+".")
	}
	if len(observers) > 0 {
		all = append(all, "These observers cannot answer, so ask them yourself: "+strings.Join(observers, ", ")+".")
	}
	if len(cutOff) > 0 {
		all = append(all, "These parties cannot answer, because their keys have left the network or are frozen. "+
			"Ask them yourself: "+strings.Join(cutOff, ", ")+".")
	}
	return all
}

// strandedRecipients returns a sentence that names the parties which wait for a file that only this node may send them.
func (s *Service) strandedRecipients(ctx context.Context, it item) []string {
	var names []string
	for _, share := range it.shares {
		for _, key := range share.recipients {
			isOnlySource := slices.Equal(it.sources(key), []ledger.Origin{it.own})
			if isOnlySource && !it.has(key, notary.Received) && s.app.mayExchange(ctx, key) {
				names = append(names, s.app.nameOf(ctx, key))
			}
		}
	}
	if names == nil || it.isOwn() || !it.isOffered() {
		return nil
	}
	return []string{"These parties have not received it from this node yet, and get it only if another holder shares it: " +
		strings.Join(slices.Compact(names), ", ") + "."}
}
