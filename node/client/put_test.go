package client_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"pyvnode/node/client"
)

// slowNode answers batches after a while. It gives each record its document as its ID. It refuses the document
// "refused", and any whole request with the document "malformed".
type slowNode struct {
	mu       sync.Mutex
	requests int
	stored   []string
}

func (n *slowNode) RoundTrip(r *http.Request) (*http.Response, error) {
	var batch struct{ Records []struct{ JSON string } }
	if err := json.NewDecoder(r.Body).Decode(&batch); err != nil {
		return nil, err
	}
	select {
	case <-time.After(20 * time.Millisecond):
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.requests++

	answer := httptest.NewRecorder()
	if slices.Contains(batch.Records, struct{ JSON string }{"malformed"}) {
		answer.WriteHeader(http.StatusBadRequest)
		err := json.NewEncoder(answer).Encode(map[string]client.Error{"error": {Reason: "usage", Message: "malformed"}})
		return answer.Result(), err
	}
	results := make([]client.Result, len(batch.Records))
	for i, record := range batch.Records {
		if record.JSON == "refused" {
			results[i].Error = &client.Error{Reason: "header-conflict", Message: "refused"}
			continue
		}
		results[i].ID = record.JSON
		n.stored = append(n.stored, record.JSON)
	}
	err := json.NewEncoder(answer).Encode(map[string]any{"results": results})
	return answer.Result(), err
}

func newSlowNode(t *testing.T) (*slowNode, *client.Client) {
	c, err := client.New("http://127.0.0.1:1", "token", strings.Repeat("0", 64))
	if err != nil {
		t.Fatal(err)
	}
	node := new(slowNode)
	c.HTTP = &http.Client{Transport: node}
	return node, c
}

func putOne(ctx context.Context, c *client.Client, document string) error {
	results, err := c.Put(ctx, []client.Record{{Kind: "note", JSON: document}}, client.Recorded)
	if err == nil && (len(results) != 1 || results[0].ID != document) {
		return fmt.Errorf("%s has the results %v", document, results)
	}
	return err
}

func TestConcurrentPutsKeepTheirOwnResults(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const writers, rounds = 20, 10
		node, c := newSlowNode(t)
		var all sync.WaitGroup
		for writer := range writers {
			all.Go(func() {
				for round := range rounds {
					document := fmt.Sprint(writer, " ", round)
					if writer == 0 && round >= rounds-2 {
						document = []string{"refused", "malformed"}[rounds-1-round]
					}
					err := putOne(t.Context(), c, document)
					if isBad := !strings.Contains(document, " "); (err != nil) != isBad || (isBad && !strings.HasSuffix(err.Error(), document)) {
						t.Errorf("%s gives %v", document, err)
					}
				}
			})
		}
		all.Wait()

		slices.Sort(node.stored)
		if want := writers*rounds - 2; len(node.stored) != want || len(slices.Compact(node.stored)) != want {
			t.Errorf("%d records were stored, want %d", len(node.stored), want)
		}
		if node.requests > writers*rounds/2 {
			t.Errorf("%d calls made %d requests", writers*rounds, node.requests)
		}
	})
}

func TestEndedPutDoesNotAffectOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		node, c := newSlowNode(t)
		var all sync.WaitGroup
		for i := range 8 {
			all.Go(func() { _ = putOne(t.Context(), c, fmt.Sprint(i)) })
		}
		all.Wait()

		for document, timeout := range map[string]time.Duration{"unsent": time.Millisecond, "sent": 10 * time.Millisecond, "patient": time.Hour} {
			all.Go(func() {
				ctx, cancel := context.WithTimeout(t.Context(), timeout)
				defer cancel()
				if err := putOne(ctx, c, document); errors.Is(err, context.DeadlineExceeded) == (document == "patient") {
					t.Errorf("%s gives %v", document, err)
				}
			})
		}
		all.Wait()
		if got := slices.Sorted(slices.Values(node.stored[8:])); !slices.Equal(got, []string{"patient", "sent"}) {
			t.Errorf("the node has stored %q", got)
		}
	})
}
