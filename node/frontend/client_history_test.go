package frontend_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/client"
	"pyvnode/node/nodetest"
)

func TestHistoryIsPagedInTheWritersOrder(t *testing.T) {
	t.Parallel()
	n := startNode(t, ledger.GenesisDoc{})
	const key = "order 17/ä&?"
	var batch []client.Record
	for i := range 210 {
		r := noteRequest(key, json.RawMessage(fmt.Sprintf(`"<%d>"`, i)))
		r.Time = r.Time.Add(-time.Duration(i) * time.Hour)
		batch = append(batch, r)
	}
	otherKind := noteRequest(key, 0)
	otherKind.Kind = "memo"
	results, err := n.connect("writer", 0, false).Put(t.Context(), append(batch, noteRequest("other", 0), otherKind), client.Recorded)
	nodetest.Must(t, err)

	i := 0
	for e, err := range n.connect("reader", 0, true).History(t.Context(), "note", key) {
		nodetest.Must(t, err)
		if e.Ref != results[i].Ref || string(e.JSON) != fmt.Sprintf(`"<%d>"`, i) || e.State != client.Confirmed || e.Origin == "" {
			t.Fatalf("record %d is %+v", i, e)
		}
		i++
	}
	if i != len(batch) {
		t.Errorf("got %d records, want %d", i, len(batch))
	}

	raw := n.Program("writer", false)
	raw.Send("GET", "history?kind=note&key=other&rows=1", "").Want(t, http.StatusOK, `"json":0`, `}]}`)
	raw.Send("GET", "history?kind=note&key=unused", "").Want(t, http.StatusOK, `{"rows":[]}`)
	raw.Send("GET", "history?key=other", "").Want(t, http.StatusBadRequest, "a kind and a key are required")
	raw.Send("GET", "history?kind=note&key=other&after=abc", "").Want(t, http.StatusBadRequest, "bad-cursor")
}

func TestConditionalPutOverHTTP(t *testing.T) {
	t.Parallel()
	var doc ledger.GenesisDoc
	doc.Strength = 1 // a retry then reuses the stored record
	n := startNode(t, doc)
	c := n.connect("app", 0, false)

	first := noteRequest("a", 1)
	first.IfAbsent = true
	late := first
	late.Time = late.Time.Add(time.Hour)
	results, err := c.Put(t.Context(), []client.Record{first, late}, client.Recorded)
	wantRefusal(t, err, "condition-failed")
	if results[1].Newest != results[0].Ref || results[1].State != "" {
		t.Errorf("the results are %+v", results)
	}

	late.IfAbsent = false
	late.IfNewest = results[1].Newest
	results, err = c.Put(t.Context(), []client.Record{late, first}, client.Recorded)
	if err != nil || results[0].Duplicate || !results[1].Duplicate {
		t.Fatalf("an update and a retry give %+v, %v", results, err)
	}

	raw := n.Program("app", false)
	raw.Send("POST", "records", `{"kind":"note","json":3,"key":"a","time":"2020-01-01T00:00:00Z","if_absent":true}`).
		Want(t, http.StatusConflict, "condition-failed", results[0].Ref)
	raw.Send("POST", "records/batch", `{"records":[{"kind":"note","json":1},{"kind":"note","json":1,"time":"2020-01-01T00:00:00"}]}`).
		Want(t, http.StatusBadRequest, "record 2", "with a time zone")
	raw.Send("POST", "records/batch", `{"records":[{"kind":"note","json":1,"if_later":true}]}`).
		Want(t, http.StatusBadRequest, "if_later")
}

func TestFollowerOfALoneNodeIsWarned(t *testing.T) {
	t.Parallel()
	for _, others := range [][]ledger.Origin{nil, {ledgertest.Origin("offline")}} {
		n := startNode(t, ledger.GenesisDoc{Members: others})
		page, err := firstPage(t, n.connect("app", 0, true), client.Filter{})
		if want := len(others) > 0; err != nil || page.OutOfTouch != want || (page.Warning != "") != want {
			t.Errorf("with %d other parties: got %+v, %v", len(others), page, err)
		}
	}
}

func TestBearerSchemeIsCaseInsensitive(t *testing.T) {
	t.Parallel()
	n := startNode(t, ledger.GenesisDoc{})
	c := n.connect("app", 0, true)
	c.HTTP.Transport = transportFunc(func(r *http.Request) (*http.Response, error) {
		r.Header.Set("Authorization", strings.Replace(r.Header.Get("Authorization"), "Bearer", "bEARER", 1))
		return http.DefaultTransport.RoundTrip(r)
	})
	_, err := firstPage(t, c, client.Filter{})
	nodetest.Must(t, err)
}

type transportFunc func(*http.Request) (*http.Response, error)

func (f transportFunc) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// scriptedClient returns a client whose node answers with each body in turn, and then repeats the last.
// Errors have the status 503, and ask for a retry after five seconds.
func scriptedClient(t *testing.T, bodies ...string) *client.Client {
	c, err := client.New("http://127.0.0.1", "", ledger.Hash{1}.String())
	nodetest.Must(t, err)
	c.HTTP.Transport = transportFunc(func(r *http.Request) (*http.Response, error) {
		w := httptest.NewRecorder()
		if strings.HasPrefix(bodies[0], `{"error"`) {
			w.Header().Set("Retry-After", "5")
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		_, _ = w.WriteString(bodies[0])
		bodies = bodies[min(1, len(bodies)-1):]

		response := w.Result()
		response.Request = r
		return response, nil
	})
	return c
}

func TestClientHonoursRetryAfter(t *testing.T) {
	const busy = `{"error":{"reason":"busy"}}`
	for _, c := range []struct {
		bodies    []string
		limit     time.Duration
		took      time.Duration
		temporary bool
		expired   bool
	}{
		{bodies: []string{busy, busy, `{"results":[{}]}`}, limit: time.Hour, took: 10 * time.Second},
		{bodies: []string{`{"error":{"reason":"stopping"}}`}, limit: time.Hour, took: 5 * time.Second, temporary: true},
		{bodies: []string{busy}, limit: time.Hour, took: 2 * time.Minute, temporary: true},
		{bodies: []string{busy}, limit: 7 * time.Second, took: 7 * time.Second, expired: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), c.limit)
			defer cancel()
			start := time.Now()
			_, err := scriptedClient(t, c.bodies...).Put(ctx, []client.Record{{Kind: "note"}}, client.Recorded)

			took := time.Since(start)
			if took != c.took || client.Temporary(err) != c.temporary || errors.Is(err, context.DeadlineExceeded) != c.expired {
				t.Errorf("%+v: got the error %v after %v", c, err, took)
			}
		})
	}
}

func TestIncompleteHistoryEndsWithAnError(t *testing.T) {
	t.Parallel()
	var got []string
	for e, err := range scriptedClient(t, `{"earlier_missing":true,"rows":[{"ref":"one"}]}`).History(t.Context(), "note", "a") {
		got = append(got, fmt.Sprint(e.Ref, client.Temporary(err)))
	}
	if want := []string{"onefalse", "true"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestMissingEarlierLedgerMakesNotFoundTemporary(t *testing.T) {
	t.Parallel()
	for _, missing := range []bool{false, true} {
		warnings := 0
		ctx := client.OnOutOfTouch(t.Context(), func(string) { warnings++ })
		c := scriptedClient(t)
		c.HTTP.Transport = transportFunc(func(r *http.Request) (*http.Response, error) {
			w := httptest.NewRecorder()
			if r.Method == http.MethodGet {
				w.WriteHeader(http.StatusNotFound)
			}
			fmt.Fprintf(w, `{"earlier_missing":%t,"results":[{}],"error":{"reason":"not-found"}}`, missing)

			response := w.Result()
			response.Request = r
			return response, nil
		})

		_, getErr := c.Get(ctx, "ref")
		_, receiptErr := c.Receipt(ctx, "ref")
		for _, err := range []error{getErr, receiptErr} {
			if e, ok := errors.AsType[*client.Error](err); !ok || e.Reason != "not-found" || client.Temporary(err) != missing {
				t.Errorf("earlier ledger missing: %t; got %#v", missing, err)
			}
		}

		_, err := c.Put(ctx, []client.Record{noteRequest("a", 1)}, client.Recorded)
		nodetest.Must(t, err)
		if (missing && warnings != 3) || (!missing && warnings != 0) {
			t.Errorf("earlier ledger missing: %t; three calls gave %d warnings", missing, warnings)
		}
	}
}

func TestKeysThatAreNotUnicodeAreRefused(t *testing.T) {
	t.Parallel()
	n := startNode(t, ledger.GenesisDoc{})
	c := n.connect("app", 0, false)
	_, err := c.Put(t.Context(), []client.Record{noteRequest("a", 1), noteRequest("M\xfcller", 1)}, client.Recorded)
	wantRefusal(t, err, "usage")

	raw := n.Program("app", false)
	request := func(key string) string {
		return `{"kind":"note","json":1,"time":"2020-01-01T00:00:00Z","key":"` + key + `"}`
	}
	for _, key := range []string{"M\xfcller", `M\udcfcller`, `\ud83d`, `\ud83d\u0041`, `\ude9a\ud83d`} {
		raw.Send("POST", "records", request(key)).Want(t, http.StatusBadRequest, "not valid UTF-8")
		raw.Send("POST", "records/batch", `{"records":[`+request(key)+`]}`).
			Want(t, http.StatusBadRequest, "record 1", "not valid UTF-8")
	}

	for written, key := range map[string]string{`\ud83d\ude9a`: "🚚", `\ufffd`: "\ufffd", `\\ud83d`: `\ud83d`, "Müller": "Müller"} {
		raw.Send("POST", "records/batch", `{"records":[`+request(written)+`]}`).Want(t, http.StatusOK, `"complete":true`)
		raw.Send("GET", "history?kind=note&key="+url.QueryEscape(key), "").Want(t, http.StatusOK, `"json":1`)
	}
}

func TestEveryReadOfALoneNodeIsWarned(t *testing.T) {
	t.Parallel()
	n := startNode(t, ledger.GenesisDoc{Members: []ledger.Origin{ledgertest.Origin("offline")}})
	var warning string
	ctx := client.OnOutOfTouch(t.Context(), func(why string) { warning = why })
	for e, err := range n.connect("app", 0, true).History(ctx, "note", "unused") {
		t.Errorf("got %+v, %v", e, err)
	}
	if warning == "" {
		t.Error("an empty history comes without a warning")
	}

	raw := n.Program("app", true)
	for path, status := range map[string]int{
		"records":                             http.StatusOK,
		"frontier":                            http.StatusOK,
		"records/" + strings.Repeat("ab", 32): http.StatusNotFound,
	} {
		raw.Send("GET", path, "").Want(t, status, `"out_of_touch":true,"warning":"`)
	}
}
