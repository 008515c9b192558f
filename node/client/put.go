package client

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"unicode/utf8"
)

// Put stores up to [MaxBatch] records of up to 4 MiB in all, in order. It waits until they reach a state,
// for 30 seconds or until shortly before the deadline of ctx.
//
// The error is nil only if every record reached that state. A batch is not atomic: if the node
// processed it, Put returns one result for each record, even with an error. See [Temporary] for retries.
//
// Calls with one small record that wait only for [Recorded] share requests, if four or more run at once. That
// delays each by at most 4 ms, and does not change its result.
func (c *Client) Put(ctx context.Context, records []Record, wait State) ([]Result, error) {
	for i, r := range records {
		if !utf8.ValidString(r.Key) { // encoding/json would replace the invalid bytes, and so merge different keys
			return nil, &Error{
				Reason:  "usage",
				Message: fmt.Sprintf("record %d of %d: the key is not valid UTF-8", i+1, len(records)),
				Hint:    "encode a binary key in hex; nothing was stored",
			}
		}
	}

	var results []Result
	var err error
	if mayShareRequest(ctx, records, wait) {
		results, err = c.putShared(ctx, records[0])
	} else {
		results, err = sendBatch(ctx, c, records, wait)
	}
	if err != nil {
		return nil, err
	}
	return results, firstError(results)
}

// sendBatch stores records, which may be encoded already, with one request.
func sendBatch[R Record | json.RawMessage](ctx context.Context, c *Client, records []R, wait State) ([]Result, error) {
	request := map[string]any{"records": records, "wait": wait, "timeout": waitSeconds(ctx)}
	var response struct{ Results []Result }
	if err := c.call(ctx, http.MethodPost, batchPath, request, &response); err != nil {
		return nil, err
	}
	if len(response.Results) != len(records) {
		return nil, fmt.Errorf("the node sent %d results for %d records", len(response.Results), len(records))
	}
	return response.Results, nil
}

// firstError returns the first permanent error among some results or, if there is none, the first temporary one.
func firstError(results []Result) (err error) {
	for i, r := range results {
		if r.Error == nil {
			continue
		}
		if err == nil || (Temporary(err) && !Temporary(r.Error)) {
			err = fmt.Errorf("record %d of %d: %w", i+1, len(results), r.Error)
		}
	}
	return err
}
