// Package ledgerapi is the node's side of package client: it stores batches and waits for them, looks
// keys up, serves followers, and makes receipts.
//
// This package is internal to pyvnode, and can change with every release.
package ledgerapi

import (
	"context"
	"encoding/json"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/client"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/follow"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/core/records/keyindex"
)

// The limits of a wait, in seconds. Proxies commonly give up after a minute.
const (
	defaultTimeout = 30
	maxTimeout     = 50
)

// NotAdmitted is the reason code for following a node that the parties refuse.
const NotAdmitted = "not-admitted"

// Service serves one caller on a running node.
type Service struct {
	follow.Source
	Writer   *intake.Writer // has the caller's roles
	Receipts func(ended ledger.Hash) records.Receipts
	// EarliestReceipts is like Receipts, with the cosignatures that prove the earliest time.
	EarliestReceipts func(ended ledger.Hash) records.Receipts
	Refused          func() bool // reports whether the parties of a private network refuse this node
	Keys             *keyindex.Index
	// FindSightings returns the cosigners' sightings of an entry in this or an earlier network.
	FindSightings func(ctx context.Context, network ledger.Hash, at records.Place) ([]proof.Sighting, error)
	// OutOfTouch returns the reason why this node may lack records that others have, or nil.
	OutOfTouch func() *health.Warning
	// HurryCosigners tells the cosigners that a client waits for an entry, if it is in this node's log.
	HurryCosigners func(store.Ref)
	// Waiting, if not nil, is called when a request has done its work, and only waits from then on.
	Waiting func()
	// NoWait makes a put answer as soon as it is stored, as if its timeout had expired.
	NoWait bool
}

func (s *Service) startWaiting() {
	if s.Waiting != nil {
		s.Waiting()
	}
}

// FollowRequest is a long poll for the next page.
type FollowRequest struct {
	follow.Query
	Timeout *float64 `json:"timeout,omitempty"` // seconds to wait for an event: 30 by default, and at most 50
}

// Follow returns the next page, which is empty if the timeout expires or ctx is done.
func (s *Service) Follow(ctx context.Context, req FollowRequest) (*follow.Page, error) {
	ctx, cancel, err := withTimeout(ctx, req.Timeout)
	if err != nil {
		return nil, err
	}
	defer cancel()

	s.startWaiting()
	page, err := s.Next(ctx, req.Query)
	idle := err == nil && len(page.Events) == 0 && !page.More
	fetching := err != nil && explain.Error(err).Reason == problem.EarlierMissing
	if (idle || fetching) && s.Refused() { // waiting would not help
		return nil, problem.Refuse(problem.ClassDenied, NotAdmitted, "ask a party to admit this node, or follow another one",
			"this node receives no new records, because the parties of its private network refuse it")
	}
	if err != nil {
		return nil, err
	}

	if warning := s.OutOfTouch(); warning != nil {
		page.OutOfTouch = true
		page.Warning = warning.Message
	}
	return page, nil
}

func withTimeout(ctx context.Context, seconds *float64) (context.Context, context.CancelFunc, error) {
	timeout := float64(defaultTimeout)
	if seconds != nil {
		timeout = min(*seconds, maxTimeout)
	}
	if timeout < 0 {
		return nil, nil, problem.Refuse(problem.ClassUsage, "usage", "give it in seconds", "the timeout is negative")
	}
	ctx, cancel := context.WithTimeout(ctx, time.Duration(timeout*float64(time.Second)))
	return ctx, cancel, nil
}

// Lookup names a record. Kind may be empty.
type Lookup struct {
	Ref  records.Reference
	Kind string
	Seen bool // prove the earliest time, with the oldest cosignatures and the sightings
	// Network is the network in which the search starts; zero for the current one.
	Network ledger.Hash
}

// Receipt returns a record's receipt, with the handovers that a verifier needs.
func (s *Service) Receipt(ctx context.Context, l Lookup) (*client.Receipt, error) {
	reader := s.Reader.InNetwork(ctx, l.Network)
	receipts := s.Receipts
	if l.Seen {
		receipts = s.EarliestReceipts
	}
	r, err := reader.FindReceipt(ctx, l.Ref, l.Kind, receipts)
	if err != nil {
		if p := explain.Error(err); p.Class == problem.ClassPending { // its status, 202, would pass for success
			err = &problem.RefusedError{Class: problem.ClassFailure, Reason: p.Reason, Detail: p.Message, Hint: p.Hint, ToDo: p.ToDo}
		}
		return nil, err
	}
	if r.IsPrivate && !l.Seen { // Like a file's receipt, it is kept to prove the document's date.
		l.Seen = true
		return s.Receipt(ctx, l)
	}

	receipt := &client.Receipt{Text: r.Text, Handovers: s.Chain.Bytes()}
	if r.IsPrivate && s.Documents != nil {
		doc, err := s.Documents.Document(ctx, ledger.Hash(r.ContentID))
		if err == nil {
			err = Attach(receipt, doc)
		}
		if err != nil {
			return nil, err
		}
	}
	if l.Seen {
		if receipt.Seen, err = s.Sightings(ctx, SightingsRequest{Network: r.Network, Place: r.Place}); err != nil {
			return nil, err
		}
	}
	return receipt, nil
}

// SightingsRequest names an entry in this or an earlier network.
type SightingsRequest struct {
	Network ledger.Hash   `json:"network"`
	Place   records.Place `json:"place"`
}

// Sightings returns the value of [client.Receipt.Seen] for an entry.
func (s *Service) Sightings(ctx context.Context, req SightingsRequest) (json.RawMessage, error) {
	sightings, err := s.FindSightings(ctx, req.Network, req.Place)
	if err != nil {
		return nil, err
	}
	return json.Marshal(sightings)
}
