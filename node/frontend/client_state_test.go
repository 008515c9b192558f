package frontend_test

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"testing"

	"golang.org/x/sync/errgroup"

	"pyvnode/ledger"
	"pyvnode/node/base/access/users"
	"pyvnode/node/client"
	"pyvnode/node/nodetest"
)

// changeOrder stores the next value of a key of the kind "order".
func changeOrder(ctx context.Context, c *client.Client, key string, value any) error {
	row, err := c.Current(ctx, "order", key)
	if err != nil {
		return err
	}
	_, err = c.Put(ctx, []client.Record{{Kind: "order", Key: key, JSON: value, Replaces: row.Replaced()}}, client.Recorded)
	return err
}

// readValues returns the document of each key, and the cursor of the first page.
func readValues(t *testing.T, c *client.Client, f client.StateFilter) (values map[string]string, cursor string) {
	values = map[string]string{}
	for page, err := range c.State(t.Context(), "order", f) {
		nodetest.Must(t, err)
		if cursor == "" {
			cursor = page.Cursor
		}
		for _, row := range page.Rows {
			values[row.Key] = string(row.Current[0].JSON)
		}
	}
	return values, cursor
}

func TestStateOverHTTP(t *testing.T) {
	t.Parallel()
	var doc ledger.GenesisDoc
	doc.Strength = 1 // a retry then reuses the stored record
	n := startNode(t, doc)
	c := n.connect("app", 0, false)

	const key = "A 1/ä&?<"
	first := client.Record{Kind: "order", Key: key, JSON: 1, Replaces: client.Replacing()}
	stale := first
	stale.JSON = 2
	results, err := c.Put(t.Context(), []client.Record{first, stale, first}, client.Confirmed)
	wantRefusal(t, err, "condition-failed")
	id := results[0].ID
	if fmt.Sprint(results[1].Current.IDs) != "["+id+"]" || !results[2].Duplicate || results[2].ID != id {
		t.Errorf("the results are %+v", results)
	}
	if again, err := c.Put(t.Context(), []client.Record{first}, client.Confirmed); err != nil || again[0].ID != id || again[0].Ref != results[0].Ref {
		t.Errorf("a retry gives %+v, %v", again, err)
	}
	if e, err := c.Get(t.Context(), id); err != nil || e.Key != key || e.Party == "" || e.Replaces == nil {
		t.Errorf("the record is %+v, %v", e, err)
	}

	nodetest.Must(t, changeOrder(t.Context(), c, "B", "gone"))
	nodetest.Must(t, changeOrder(t.Context(), c, "B", nil))
	raw := n.Program("app", false)
	raw.Send("GET", "state?kind=order", "").Want(t, http.StatusOK, `"key":"`+key+`","conflict":false`, `"replaces":[]`, `"state":"confirmed"}]}],"cursor"`)
	raw.Send("GET", "state?kind=order&key=B", "").Want(t, http.StatusOK, `"json":null`)
	for _, filter := range []string{"prefix=B", "conflicts=true", "key=C"} {
		raw.Send("GET", "state?kind=order&"+filter, "").Want(t, http.StatusOK, `"rows":[]`)
	}
	for query, want := range map[string]string{
		"":                           "a kind is required",
		"kind=vote":                  "built in",
		"kind=order&key=":            "key is empty",
		"kind=order&key=B&prefix=B":  "cannot be combined",
		"kind=order&party=Nobody":    "no party has the name",
		"kind=order&prefix=%ff":      "not valid UTF-8",
		"kind=order&after=!":         "bad-cursor",
		"kind=order&conflicts=maybe": "neither true nor false",
	} {
		raw.Send("GET", "state?"+query, "").Want(t, http.StatusBadRequest, want)
	}

	raw.Send("POST", "records", `{"kind":"order","key":"plain","time":"2020-01-01T00:00:00Z","json":3}`).Want(t, http.StatusCreated)
	raw.Send("GET", "state?kind=order&prefix=p", "").Want(t, http.StatusOK, `"rows":[]`, `"unlisted":true`)
	raw.Send("GET", "state?kind=order&key=plain", "").Want(t, http.StatusOK, `"json":3`)

	officer := n.Officer("anna", users.Admin)
	n.Get(officer, "/records?kind=order").Want(t, http.StatusOK, "/records/keys?kind=order")
	n.Get(officer, "/records/keys?kind=order").Want(t, http.StatusOK, "A 1/ä&amp;?&lt;", "may not be listed")
	n.Get(officer, "/records/keys?kind=order&conflicts=1").Want(t, http.StatusOK, "No key was found")
	n.Get(officer, "/records/key?kind=order&key=B&rows=1").Want(t, http.StatusOK, "Deleted", "gone", "Newer records")
	n.Get(officer, "/records/key?kind=order&key=C").Want(t, http.StatusOK, "no confirmed record")
	n.Get(officer, "/record?ref="+url.QueryEscape(id)).Want(t, http.StatusOK, "/records/key?kind=order")
}

func TestListingAndFollowingGiveAMirror(t *testing.T) {
	t.Parallel()
	c := startNode(t, ledger.GenesisDoc{}).connect("app", 0, false)
	const keys, writers = 250, 5
	var batch []client.Record
	for i := range keys {
		batch = append(batch, client.Record{Kind: "order", Key: fmt.Sprint(i), JSON: 0, Replaces: client.Replacing()})
	}
	_, err := c.Put(t.Context(), batch, client.Confirmed)
	nodetest.Must(t, err)

	var writing errgroup.Group
	for writer := range writers {
		writing.Go(func() (err error) {
			for i := writer; i < keys+20 && err == nil; i += writers {
				err = changeOrder(t.Context(), c, fmt.Sprint(i), []any{nil, 1, 2}[i%3])
			}
			return err
		})
	}
	mirror, cursor := readValues(t, c, client.StateFilter{})
	nodetest.Must(t, writing.Wait())
	nodetest.Must(t, changeOrder(t.Context(), c, "last", 1))

	for page, err := range c.Follow(t.Context(), cursor, client.Filter{Kinds: []string{"order"}}) {
		nodetest.Must(t, err)
		for _, event := range page.Events {
			now, _ := readValues(t, c, client.StateFilter{Key: event.Key})
			maps.Copy(mirror, now)
		}
		if mirror["last"] != "" {
			break
		}
	}
	maps.DeleteFunc(mirror, func(_, value string) bool { return value == "null" })
	if want, _ := readValues(t, c, client.StateFilter{}); !maps.Equal(mirror, want) || len(want) != 181 {
		t.Errorf("the mirror has %d keys, and differs from the %d of the node", len(mirror), len(want))
	}
}
