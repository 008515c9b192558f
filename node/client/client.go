package client

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/http"
	"net/url"
	"strings"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/delay"
	"pyvnode/ledger/gather"
)

const (
	maxWait = 30 * time.Second // how long a node is asked to wait
	// requestTimeout ends a request to a node that has stopped responding.
	requestTimeout = 2 * time.Minute
	retryPause     = time.Second
	// maxRetryAfter limits each Retry-After pause, and also the time for all repetitions of a call.
	maxRetryAfter = 2 * time.Minute
	maxResponse   = 64 << 20 // bytes

	batchPath   = "/records/batch"
	historyPath = "/history"
	statePath   = "/state"
	followPath  = "/records/follow"
)

// Client talks to one node. It is safe for concurrent use.
type Client struct {
	// HTTP sends the requests. Replace it before the first call, for example to trust a private CA.
	HTTP *http.Client

	api     string
	token   string
	network string
	puts    gather.Gatherer[*sharedPut]
}

// New returns a client for the node whose console is at nodeURL, such as "http://127.0.0.1:4780". It
// sends no request. network is the ID from which receipts are verified; see [Verify].
func New(nodeURL, token, network string) (*Client, error) {
	u, err := url.Parse(nodeURL)
	if err != nil || !isWebURL(u) {
		return nil, fmt.Errorf("node address %q: want a URL such as http://127.0.0.1:4780", nodeURL)
	}
	if _, err := ledger.ParseHash(network); err != nil {
		return nil, fmt.Errorf("network ID: %w", err)
	}

	const api = "/api/v1"
	return &Client{
		HTTP:    &http.Client{Timeout: requestTimeout},
		api:     strings.TrimSuffix(strings.TrimSuffix(nodeURL, "/"), api) + api,
		token:   strings.TrimSpace(token),
		network: network,
	}, nil
}

// isWebURL reports whether u is an HTTP or HTTPS URL with a host.
func isWebURL(u *url.URL) bool {
	return u.Host != "" && (u.Scheme == "http" || u.Scheme == "https")
}

// Follow yields the records after a cursor, and then new ones as they arrive. An empty cursor starts at
// the beginning of the ledger, a network's ID at the beginning of that network, and [FromNow] at the
// end. The first page comes at once, and any page can be empty.
//
// Every record is delivered at least once, and each writer's records are in order. If a retry went to
// another party, both may have stored the record, so deduplicate by Kind and ID.
//
// If the loop continues after a [Temporary] error, Follow pauses and resumes where it was. Any other
// error is the last value, as is the error of ctx.
func (c *Client) Follow(ctx context.Context, cursor string, filter Filter) iter.Seq2[Page, error] {
	return func(yield func(Page, error) bool) {
		request := map[string]any{"cursor": cursor, "kinds": filter.Kinds, "confirmed": !filter.Unconfirmed, "timeout": 0}
		if filter.SkipWaiting {
			request["skip_waiting"] = true
		}
		for {
			var page Page
			err := c.call(ctx, http.MethodPost, followPath, request, &page)
			last := err != nil && (ctx.Err() != nil || !Temporary(err))
			if err != nil {
				page = Page{Cursor: request["cursor"].(string)}
			}
			if !yield(page, err) || last {
				return
			}

			request["cursor"] = page.Cursor
			request["timeout"] = maxWait.Seconds()
			if err != nil {
				delay.Sleep(ctx, retryPause)
			}
		}
	}
}

// waitSeconds returns how long the node may wait, so that its response arrives before ctx expires.
func waitSeconds(ctx context.Context) float64 {
	wait := maxWait
	if deadline, ok := ctx.Deadline(); ok {
		wait = min(wait, max(0, time.Until(deadline)/5*4))
	}
	return wait.Seconds()
}

// call is like send, but also honours the Retry-After header.
func (c *Client) call(ctx context.Context, method, path string, in, out any) error {
	for start := time.Now(); ; {
		err := c.send(ctx, method, path, in, out)
		if !Temporary(err) {
			return err
		}

		// A busy node has done nothing, so even records without keys can be sent again.
		repeat := false
		if refusal, ok := errors.AsType[*Error](err); ok && refusal.retryAfter > 0 {
			delay.Sleep(ctx, min(refusal.retryAfter, maxRetryAfter))
			repeat = refusal.Reason == "busy" && time.Since(start) < maxRetryAfter
		}
		if ctx.Err() != nil {
			return fmt.Errorf("%s: %w", err.Error(), ctx.Err()) // wrapping err would keep it temporary
		}
		if !repeat {
			return err
		}
	}
}

// send sends a request, with in as its body unless that is nil, and decodes the response into out.
func (c *Client) send(ctx context.Context, method, path string, in, out any) error {
	var body bytes.Buffer
	if in != nil {
		if err := encode(&body, in); err != nil {
			return err
		}
	}
	request, err := http.NewRequestWithContext(ctx, method, c.api+path, &body)
	if err != nil {
		return err
	}
	request.Header.Set("Authorization", "Bearer "+c.token)
	request.Header.Set("Content-Type", "application/json")
	if path == followPath {
		request.Header["Idempotency-Key"] = nil // lets net/http retry if a restarting node closes the connection
	}

	response, err := c.HTTP.Do(request)
	if err != nil {
		return transportError{err}
	}
	defer func() { _ = response.Body.Close() }()
	return decodeResponse(ctx, response, out)
}

func encode(to io.Writer, in any) error {
	encoder := json.NewEncoder(to)
	encoder.SetEscapeHTML(false) // documents are stored as they are sent
	if err := encoder.Encode(in); err != nil {
		return fmt.Errorf("encode the request: %w", err)
	}
	return nil
}

func decodeResponse(ctx context.Context, response *http.Response, out any) error {
	raw, err := io.ReadAll(io.LimitReader(response.Body, maxResponse+1))
	switch {
	case err != nil:
		return transportError{fmt.Errorf("read the node's response: %w", err)}
	case len(raw) > maxResponse:
		return fmt.Errorf("the node's response exceeds %d MiB", maxResponse>>20)
	}

	reportOutOfTouch(ctx, raw)
	if response.StatusCode != http.StatusOK {
		return decodeError(response, raw)
	}
	if err := json.Unmarshal(raw, out); err != nil {
		return fmt.Errorf("decode the node's response: %w", err)
	}
	return nil
}

func decodeError(response *http.Response, raw []byte) *Error {
	var body struct {
		marks
		Error Error
	}
	e := &body.Error
	if json.Unmarshal(raw, &body) != nil || e.Reason == "" {
		// A proxy, for example, answers without the node's error object.
		e = &Error{Reason: "failure", Message: "the server responded with " + response.Status}
	}
	if e.Reason == "not-found" && body.EarlierMissing {
		e.Message += "; " + lacksEarlier + ", which may have the record"
		e.Hint = lacksEarlierHint
		e.earlierMissing = true
	}
	if e.Reason == "no-such-page" || e.Reason == "method" {
		e.Hint = "check the node's address, and that its release is not older than this client's"
	}
	if response.StatusCode == http.StatusRequestEntityTooLarge && strings.HasSuffix(response.Request.URL.Path, batchPath) {
		e = &Error{Reason: "batch-too-large", Message: "the batch exceeds 4 MiB, or the limit of a proxy", Hint: "split it; nothing was stored"}
	}
	e.status = response.StatusCode
	e.retryAfter = parseRetryAfter(response.Header.Get("Retry-After"))
	return e
}
