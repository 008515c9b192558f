package client

import (
	"context"
	"iter"
	"net/http"
	"net/url"
)

// History yields every record that any party has put with a kind and key, also in earlier networks.
// Causes come before effects, so each writer's records are in order, whatever their times.
//
// An error is the last value. If the node lacks an earlier network's ledger, History yields the records
// that it has, and then an error with the reason "earlier-missing". To learn whether the node may lack
// newer records, use [OnOutOfTouch].
func (c *Client) History(ctx context.Context, kind, key string) iter.Seq2[Entry, error] {
	return func(yield func(Entry, error) bool) {
		query := url.Values{"kind": {kind}, "key": {key}, "rows": {"200"}}
		incomplete := false
		for {
			var page struct {
				marks
				Rows []Entry
				Next string
			}
			if err := c.call(ctx, http.MethodGet, historyPath+"?"+query.Encode(), nil, &page); err != nil {
				yield(Entry{}, err)
				return
			}
			for _, e := range page.Rows {
				if !yield(e, nil) {
					return
				}
			}

			incomplete = incomplete || page.EarlierMissing
			if page.Next == "" {
				break
			}
			query.Set("after", page.Next)
		}

		if incomplete {
			yield(Entry{}, &Error{
				Reason:  "earlier-missing",
				Message: "the history may be incomplete, because " + lacksEarlier,
				Hint:    lacksEarlierHint,
			})
		}
	}
}
