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
	if err := checkKeys(records); err != nil {
		return nil, err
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

// privateRecord is a record with its recipients.
type privateRecord struct {
	Record
	To []string `json:"to"`
}

// PutPrivate is like [Client.Put], but the ledger gets only a salted hash of each document. to has the [Entry.Party]
// of each recipient, or "all", and must not be empty. Name the node's own party to keep the documents there. The
// token needs the role "files".
//
// Every reader of the ledger still sees each record's writer, recipients, kind, time, key and rough size.
func (c *Client) PutPrivate(ctx context.Context, to []string, records []Record, wait State) ([]Result, error) {
	if err := checkKeys(records); err != nil {
		return nil, err
	}
	private := make([]privateRecord, len(records))
	for i, r := range records {
		private[i] = privateRecord{r, to}
	}

	results, err := sendBatch(ctx, c, private, wait)
	if err != nil {
		return nil, err
	}
	return results, firstError(results)
}

// checkKeys rejects invalid UTF-8. Package encoding/json would replace it, and so merge different keys.
func checkKeys(records []Record) error {
	for i, r := range records {
		if !utf8.ValidString(r.Key) {
			return &Error{
				Reason:  "usage",
				Message: fmt.Sprintf("record %d of %d: the key is not valid UTF-8", i+1, len(records)),
				Hint:    "encode a binary key in hex; nothing was stored",
			}
		}
	}
	return nil
}

// sendBatch stores records, which may be encoded already, with one request.
func sendBatch[R Record | privateRecord | json.RawMessage](ctx context.Context, c *Client, records []R, wait State) ([]Result, error) {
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
