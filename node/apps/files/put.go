package files

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/notary"
	"pyvnode/node/apps/files/pack"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/access/users"
	"pyvnode/node/client"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/core/records/keyindex"
)

// proofsAtOnce bounds how many proofs of work an erasure or a transfer can wait for.
const proofsAtOnce = 4

// pendingPut is a request on its way into the ledger. Only a private one has a document.
type pendingPut struct {
	request intake.PutRequest
	out     *records.Outcome // Its Fate is empty until it is decided.

	doc    json.RawMessage
	header uuid.UUID
	to     []ledger.Origin
	badTo  error // It counts only if the request is not a retry, because the parties may have changed.
	object packedObject
}

func (p *pendingPut) isDecided() bool { return p.out.Fate != "" }

func (p *pendingPut) refuse(err error) {
	*p.out = records.Outcome{Kind: p.request.Kind, Fate: records.Refused, Err: err}
}

// Put is an [intake.PrivatePutter]. It journals one line for all requests.
func (a *App) Put(ctx context.Context, w *intake.Writer, requests []intake.PutRequest) (outcomes []records.Outcome, err error) {
	err = w.NotedOnce(ctx, "private records", func(records.Writer) (detail string, err error) {
		outcomes, err = a.putAll(ctx, w, requests)
		return describeStored(outcomes), err
	})
	return outcomes, err
}

// describeStored says which private records a request has stored.
func describeStored(outcomes []records.Outcome) string {
	stored := slices.DeleteFunc(slices.Clone(outcomes), func(out records.Outcome) bool {
		return !out.IsPrivate || out.Fate != records.Stored
	})
	if len(stored) == 0 {
		return "none stored"
	}
	return fmt.Sprintf("%d stored, the first is %v", len(stored), stored[0].ContentID)
}

// putAll stores requests in parts. Once wait is done, it begins no further part after one with proofs of work.
func (a *App) putAll(wait context.Context, w *intake.Writer, requests []intake.PutRequest) ([]records.Outcome, error) {
	// A caller who leaves must not make it uncertain whether a record was written.
	ctx := context.WithoutCancel(wait)
	outcomes := make([]records.Outcome, len(requests))
	all := make([]*pendingPut, len(requests))
	for i, req := range requests {
		all[i] = &pendingPut{request: req, out: &outcomes[i]}
		if !req.IsPrivate() {
			continue
		}
		if err := a.checkPut(ctx, w, all[i]); err != nil {
			all[i].refuse(err)
		}
	}

	if err := a.updateIndexes(wait, undecided(all)); err != nil {
		return nil, cmp.Or(context.Cause(wait), err)
	}

	for rest := all; len(rest) > 0; {
		part := a.nextPart(rest)
		err := a.putPart(ctx, w, part)
		if err != nil && len(rest) == len(all) {
			return nil, err
		}
		if err != nil {
			failUndecided(rest, err)
			break
		}
		rest = rest[len(part):]
		if wait.Err() != nil && slices.ContainsFunc(part, a.wasStoredWithProof) {
			failUndecided(rest, context.Cause(wait))
			break
		}
	}

	for _, p := range all {
		if p.doc != nil && (p.out.Fate == records.Stored || p.out.Fate == records.Duplicate) {
			p.out.IsPrivate = true
			p.out.Warning = strings.Join(a.deliveryWarnings(ctx, p.request.To, p.to), "; ")
		}
	}
	return outcomes, nil
}

// updateIndexes updates the indexes that some requests need. After an upgrade or a restore that reads the whole ledger,
// so it must happen while the caller can still leave, and the node can still stop.
func (a *App) updateIndexes(ctx context.Context, all []*pendingPut) error {
	if slices.ContainsFunc(all, func(p *pendingPut) bool { return p.request.Replaces != nil }) {
		if err := a.host.Keys.Update(ctx); err != nil {
			return err
		}
	}
	if slices.ContainsFunc(all, func(p *pendingPut) bool { return p.doc != nil }) {
		return a.catchUp(ctx) // for the quota
	}
	return nil
}

// wasStoredWithProof reports whether a request was stored with a proof of work.
func (a *App) wasStoredWithProof(p *pendingPut) bool {
	return p.out.Fate == records.Stored && a.host.Genesis().StrengthOf(p.request.Kind) > 0
}

func failUndecided(all []*pendingPut, err error) {
	for _, p := range all {
		if !p.isDecided() {
			*p.out = records.Outcome{Kind: p.request.Kind, Fate: records.Failed, Err: err}
		}
	}
}

// checkPut validates a private request, and sets its document, header and recipients.
func (a *App) checkPut(ctx context.Context, w *intake.Writer, p *pendingPut) (err error) {
	if !w.MayUseDocuments() {
		return &authority.DeniedError{Kind: p.request.Kind, Roles: users.Files}
	}
	for _, kind := range []string{p.request.Kind, notary.Kind} { // Nobody could answer or erase without statements.
		if err := w.CheckWritable(kind); err != nil {
			return err
		}
	}
	if p.doc, p.header, err = p.request.PrivateParts(); err != nil {
		return err
	}
	p.to, p.badTo = a.recipients(ctx, p.request.To)
	return nil
}

// nextPart returns the longest prefix in which no request depends on an earlier one with the same key.
func (a *App) nextPart(all []*pendingPut) []*pendingPut {
	type key struct{ kind, name string }
	seen := map[key]bool{}
	proofs := 0
	for i, p := range all {
		k := key{p.request.Kind, p.request.Key}
		if h := p.request.Header; h != nil {
			k.name = h.String()
		}
		if seen[k] || proofs == proofsAtOnce {
			return all[:i]
		}
		seen[k] = k.name != ""
		if a.host.Genesis().StrengthOf(k.kind) > 0 {
			proofs++
		}
	}
	return all
}

// putPart stores the documents of some requests, and then their records. In that order, a crash leaves bytes that
// show as not recorded, and never a record without its document.
func (a *App) putPart(ctx context.Context, w *intake.Writer, part []*pendingPut) error {
	if !slices.ContainsFunc(part, func(p *pendingPut) bool { return p.doc != nil && !p.isDecided() }) {
		return submit(ctx, w, undecided(part)) // A user who is throttled must not hold the lock.
	}
	if err := a.host.MayWrite(); a.isPaused() && err != nil {
		return err // A retry cannot be recognised yet.
	}
	a.adding.Lock()
	defer a.adding.Unlock()

	objects := a.sealAll(ctx, part)
	if err := a.storeDocuments(ctx, objects, false); err != nil {
		return err
	}
	part = undecided(part)
	return errors.Join(submit(ctx, w, part), a.settle(ctx, part))
}

func undecided(all []*pendingPut) []*pendingPut {
	return slices.DeleteFunc(slices.Clone(all), (*pendingPut).isDecided)
}

// submit stores the records of some requests, of which the private ones are sealed.
func submit(ctx context.Context, w *intake.Writer, part []*pendingPut) error {
	requests := make([]intake.PutRequest, len(part))
	for i, p := range part {
		requests[i] = p.request
	}
	outcomes, err := w.PutBatch(ctx, requests)
	for i, out := range outcomes {
		*part[i].out = out
	}
	return err
}

// sealAll seals the private requests that are to be stored, and returns their objects.
func (a *App) sealAll(ctx context.Context, part []*pendingPut) (objects []packedObject) {
	var size int64
	for _, p := range part {
		if p.doc == nil || p.isDecided() {
			continue
		}
		err := a.findRetry(ctx, p)
		if err == nil && !p.isDecided() {
			err = a.seal(ctx, p, size)
		}
		if err != nil {
			p.refuse(err)
		}
		if !p.isDecided() {
			objects = append(objects, p.object)
			size += int64(len(p.object.bytes))
		}
	}
	return objects
}

// seal makes a request's object and statement. pending is the size of the objects before it in its part.
func (a *App) seal(ctx context.Context, p *pendingPut, pending int64) error {
	if p.badTo != nil {
		return p.badTo
	}
	object := notary.NewObject(a.own, p.doc)
	size := int64(len(object))
	if err := a.checkQuota(ctx, a.own, holding{}, pending+size); err != nil {
		return err
	}
	if err := a.limits.checkSpace(a.host.Data, pending+size); err != nil {
		return err
	}

	req := &p.request
	if req.Replaces != nil && req.Replaces.Current { // The content ID must be final before the object is stored.
		current, err := a.host.Keys.Current(ctx, req.Kind, req.Key)
		if err != nil {
			return err
		}
		req.Replaces = client.Replacing(keyindex.IDsToReplace(current)...)
	}

	put := notary.Statement{Action: notary.Put, SHA256: sha256.Sum256(object), Size: size, To: p.to, Kind: req.Kind, Header: p.header}
	req.Seal(p.header, put.Sign(a.host.Key))
	id, err := intake.ContentID(req)
	p.object = packedObject{ledger.Hash(id), object}
	return err
}

// settle wipes the objects of the records that the ledger has refused, and updates the summaries of the others.
func (a *App) settle(ctx context.Context, part []*pendingPut) (err error) {
	var ids []ledger.Hash
	for _, p := range part {
		if p.doc == nil {
			continue
		}
		ids = append(ids, p.object.id)
		// After a failure of the disk, the record may still turn up.
		if p.out.Fate != records.Stored && a.reader.Store().Failure() == nil {
			err = errors.Join(err, a.wipeDocument(ctx, p.object.id, pack.Void))
		}
	}
	_, lookupErr := a.itemsOf(ctx, ids)
	return errors.Join(err, lookupErr)
}
