package client

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
)

// maxSharedRecord is the length in bytes of the largest record that shares a request. It keeps a full request
// below the default limits of common proxies.
const maxSharedRecord = 2 << 10

// mayShareRequest reports whether a call of [Client.Put] would get the same result in a request with others.
// A node answers a request only when all its records have reached their state, and it refuses a whole request
// if it cannot check conditions.
func mayShareRequest(ctx context.Context, records []Record, wait State) bool {
	if len(records) != 1 || wait != Recorded {
		return false
	}
	hasCondition := records[0].IfAbsent || records[0].IfNewest != "" || records[0].Replaces != nil
	wantsWarning := ctx.Value(outOfTouchKey{}) != nil
	return !hasCondition && !wantsWarning
}

// sharedPut is a call of [Client.Put] with one record.
type sharedPut struct {
	ctx    context.Context
	record json.RawMessage // The caller may change the original after giving up.

	results []Result
	err     error
}

// putShared stores one record, in a request with those of concurrent calls.
func (c *Client) putShared(ctx context.Context, record Record) ([]Result, error) {
	var encoded bytes.Buffer
	if err := encode(&encoded, record); err != nil {
		return nil, err
	}
	put := &sharedPut{ctx: ctx, record: encoded.Bytes()}
	alone := func() { put.results, put.err = sendBatch(ctx, c, []json.RawMessage{put.record}, Recorded) }

	if len(put.record) > maxSharedRecord {
		alone()
	} else if err := c.puts.Do(ctx, put, alone, c.sendShared); err != nil {
		return nil, transportError{err}
	}
	if put.results == nil && put.err == nil {
		alone()
	}
	return put.results, put.err
}

// sendShared stores the records of the calls that have not ended. If the node refuses the request for good,
// another call's record may be the cause. The calls then get neither results nor an error.
func (c *Client) sendShared(puts []*sharedPut) {
	puts = slices.DeleteFunc(puts, func(put *sharedPut) bool { return put.ctx.Err() != nil })
	if len(puts) == 0 {
		return
	}
	records := make([]json.RawMessage, len(puts))
	for i, put := range puts {
		records[i] = put.record
	}

	ctx, cancel := untilAllEnd(puts)
	defer cancel()
	results, err := sendBatch(ctx, c, records, Recorded)
	for i, put := range puts {
		switch {
		case err == nil:
			put.results = results[i : i+1 : i+1]
		case !isRefusedForGood(err):
			put.err = err
		}
	}
}

// isRefusedForGood reports whether the node has stored nothing of a request, and never will.
func isRefusedForGood(err error) bool {
	refusal, ok := errors.AsType[*Error](err)
	return ok && refusal.status >= http.StatusBadRequest && !Temporary(err)
}

// untilAllEnd returns a context with the values of the first call, which ends once those of all calls have.
func untilAllEnd(puts []*sharedPut) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(puts[0].ctx))
	go func() {
		defer cancel()
		for _, put := range puts {
			select {
			case <-put.ctx.Done():
			case <-ctx.Done():
			}
		}
	}()
	return ctx, cancel
}
