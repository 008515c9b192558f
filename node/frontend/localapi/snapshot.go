package localapi

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/http"
	"net/url"

	ds "github.com/ipfs/go-datastore"

	"pyvnode/ledger/store"
)

// Snapshot returns a snapshot of the node's store, for use with [store.Open] and for audits. It
// must be closed.
func (c *Client) Snapshot(ctx context.Context) (store.Snapshot, error) {
	holding, release := context.WithCancel(context.WithoutCancel(ctx))
	answer, err := c.send(holding, http.MethodPost, "/v1/snapshots", nil)
	if err != nil {
		release()
		return nil, err
	}
	s := &remoteSnapshot{c: c, release: func() error {
		release()
		return answer.Body.Close()
	}}
	if err := readLines(answer.Body, func(line *snapshotLine) bool {
		s.path = "/v1/snapshots/" + url.PathEscape(line.ID)
		return true
	}); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// remoteSnapshot is a snapshot in another process. It lives as long as the request that created it.
type remoteSnapshot struct {
	c       *Client
	path    string
	release func() error
}

func (s *remoteSnapshot) Close() error { return s.release() }

// Get implements [store.Reader].
func (s *remoteSnapshot) Get(ctx context.Context, key ds.Key) ([]byte, error) {
	value, answer, err := s.fetch(ctx, http.MethodGet, "/value", url.Values{"key": {hexKey(key.String())}}, nil)
	if err == nil && answer.StatusCode == http.StatusNoContent {
		err = ds.ErrNotFound
	}
	return value, err
}

// GetMany implements [store.ManyReader]. A response may cover only some keys, in which case the
// rest are requested again.
func (s *remoteSnapshot) GetMany(ctx context.Context, keys []ds.Key) ([][]byte, error) {
	var values [][]byte
	for len(values) < len(keys) {
		rest := keys[len(values):]
		var body []byte
		for _, key := range rest[:min(len(rest), maxKeys)] {
			body = appendText(body, key.Bytes())
		}
		answer, _, err := s.fetch(ctx, http.MethodPost, "/values", nil, bytes.NewReader(body))
		if err != nil {
			return nil, err
		}
		before := len(values)
		for len(answer) > 0 {
			var value []byte
			if value, answer, err = cutValue(answer); err != nil {
				return nil, err
			}
			values = append(values, value)
		}
		if n := len(values) - before; n == 0 || n > min(len(rest), maxKeys) {
			return nil, fmt.Errorf("local API: %d values for %d keys", n, len(rest))
		}
	}
	return values, nil
}

// A scan's pages grow from firstPage to fullPage. Most scans are short, and there may be one per log. A long
// one is often stopped after a megabyte, which wastes the rest of its last page.
const firstPage, fullPage = 16 << 10, 256 << 10

// Scan implements [store.Reader]. It fetches pairs in pages, which are consistent because they come
// from one snapshot.
func (s *remoteSnapshot) Scan(ctx context.Context, lower, upper string) iter.Seq2[store.Pair, error] {
	return func(yield func(store.Pair, error) bool) {
		from := lower
		for size := firstPage; ; size = min(2*size, fullPage) {
			page, answer, err := s.fetch(ctx, http.MethodGet, "/pairs",
				url.Values{"lower": {hexKey(from)}, "upper": {hexKey(upper)}, "bytes": {fmt.Sprint(size)}}, nil)
			if err != nil {
				yield(store.Pair{}, err)
				return
			}
			for len(page) > 0 {
				var pair store.Pair
				if pair, page, err = cutPair(page); err != nil {
					yield(store.Pair{}, err)
					return
				}
				from = string(pair.Key) + "\x00" // the smallest key after it
				if !yield(pair, nil) {
					return
				}
			}
			if answer.Header.Get(moreHeader) == "" {
				return
			}
		}
	}
}

// fetch reads a complete response. A page exceeds the requested size by at most one pair.
func (s *remoteSnapshot) fetch(ctx context.Context, method, what string, query url.Values, body io.Reader) ([]byte, *http.Response, error) {
	if err := ctx.Err(); err != nil {
		return nil, nil, err
	}
	ctx, cancel := s.c.withTimeout(ctx, timeout)
	defer cancel()
	answer, err := s.c.send(ctx, method, s.path+what+"?"+query.Encode(), body)
	if err != nil {
		return nil, nil, err
	}
	defer func() { _ = answer.Body.Close() }()
	const maxAnswer = 4 * maxPage
	raw := bytes.NewBuffer(make([]byte, 0, min(max(answer.ContentLength, 0), maxAnswer)+bytes.MinRead))
	if _, err = raw.ReadFrom(io.LimitReader(answer.Body, maxAnswer)); err == nil && raw.Len() == maxAnswer {
		err = errors.New("local API: response too long")
	}
	return raw.Bytes(), answer, err
}

func hexKey(key string) string { return hex.EncodeToString([]byte(key)) }
