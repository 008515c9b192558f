package operations

import (
	"context"
	"encoding/json"
	"iter"

	"pyvnode/node/client"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/follow"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/core/records/ledgerapi"
)

// RecordStream is many records to store. Report receives the outcome of each.
type RecordStream struct {
	Inputs      iter.Seq2[records.Input, error]
	AreRequests bool // each input is a line with an [intake.PutRequest]
	FailFast    bool
	Report      func(records.Outcome) error
}

var plainRecords = Spec{Effect: Records, AnyUser: true}

// The operations that store records of any kind.
var (
	PutRecord = Define(&Table, plainRecords,
		func(ctx context.Context, _ *Call, w *intake.Writer, in intake.PutRequest) (records.Outcome, error) {
			return w.PutCombined(ctx, in)
		})
	PutRequests = Define(&Table, plainRecords,
		func(ctx context.Context, _ *Call, w *intake.Writer, in []intake.PutRequest) ([]records.Outcome, error) {
			return w.PutBatch(ctx, in)
		})
	PutMinted = Define(&Table, plainRecords,
		func(ctx context.Context, _ *Call, w *intake.Writer, in records.Input) (records.Outcome, error) {
			return w.WriteOne(ctx, in)
		})
	PutRecords = Define(&Table, plainRecords,
		func(ctx context.Context, _ *Call, w *intake.Writer, in RecordStream) (records.Summary, error) {
			if in.AreRequests {
				return w.WriteRequests(ctx, in.Inputs, in.FailFast, in.Report)
			}
			return w.Write(ctx, in.Inputs, in.FailFast, in.Report)
		})
)

// The operations of package client. It gets a record with [records.Reader.Find].
var (
	PutBatch = Define(&Table, Spec{Effect: Records, AnyUser: true, MaxBody: ledgerapi.MaxBatchBytes},
		func(ctx context.Context, _ *Call, s *ledgerapi.Service, in ledgerapi.BatchRequest) (*ledgerapi.BatchResponse, error) {
			return s.Put(ctx, in)
		})
	History = Define(&Table, Spec{Socket: "/v1/history"},
		func(ctx context.Context, _ *Call, s *ledgerapi.Service, in ledgerapi.HistoryRequest) (*ledgerapi.HistoryPage, error) {
			return ledgerapi.History(ctx, s.Keys, s.Documents, in, nil)
		})
	State = Define(&Table, Spec{Socket: "/v1/state"},
		func(ctx context.Context, _ *Call, s *ledgerapi.Service, in ledgerapi.StateRequest) (*client.StatePage, error) {
			return ledgerapi.State(ctx, &s.Source, s.Keys, in)
		})
	Follow = Define(&Table, Spec{MaxBody: follow.MaxCursor + smallBody},
		func(ctx context.Context, _ *Call, s *ledgerapi.Service, in ledgerapi.FollowRequest) (*follow.Page, error) {
			return s.Follow(ctx, in)
		})
	// FollowByEvent adds a cursor for each event. The request does not ask for them, because an older
	// node must still understand it.
	FollowByEvent = Define(&Table, Spec{Socket: "/v1/follow", MaxBody: follow.MaxCursor + smallBody},
		func(ctx context.Context, _ *Call, s *ledgerapi.Service, in ledgerapi.FollowRequest) (*follow.Page, error) {
			in.EventCursors = true
			return s.Follow(ctx, in)
		})
	GetReceipt = Define(&Table, Spec{},
		func(ctx context.Context, _ *Call, s *ledgerapi.Service, in ledgerapi.Lookup) (*client.Receipt, error) {
			return s.Receipt(ctx, in)
		})
	// GetSightings serves the command line, which assembles its receipts itself.
	GetSightings = Define(&Table, Spec{Socket: "/v1/sightings"},
		func(ctx context.Context, _ *Call, s *ledgerapi.Service, in ledgerapi.SightingsRequest) (json.RawMessage, error) {
			return s.Sightings(ctx, in)
		})
)
