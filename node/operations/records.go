package operations

import (
	"context"
	"iter"

	"pyvnode/node/records"
	"pyvnode/node/records/intake"
)

// RecordStream is many records to store. Report receives the outcome of each.
type RecordStream struct {
	Inputs   iter.Seq2[records.Input, error]
	FailFast bool
	Report   func(records.Outcome) error
}

var plainRecords = Spec{Effect: Records, AnyUser: true}

// The operations that store records of any kind.
var (
	PutRecord = define(plainRecords, func(ctx context.Context, _ *call, w *intake.Writer, in intake.PutRequest) (records.Outcome, error) {
		return w.Put(ctx, in)
	})
	PutMinted = define(plainRecords, func(ctx context.Context, _ *call, w *intake.Writer, in records.Input) (records.Outcome, error) {
		return w.WriteOne(ctx, in)
	})
	PutRecords = define(plainRecords, func(ctx context.Context, _ *call, w *intake.Writer, in RecordStream) (records.Summary, error) {
		return w.Write(ctx, in.Inputs, in.FailFast, in.Report)
	})
)
