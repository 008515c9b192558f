package site

import (
	"encoding/json"
	"strings"
	"time"

	"pyvnode/node/frontend/web"
)

// refreshInterval is how often a page is refreshed while the ledger is idle, because it may show
// elapsed times.
const refreshInterval = 5 * time.Second

// partsUpdate holds the changed parts of a page, in the format of the event stream.
type partsUpdate struct {
	ID   string            `json:"id"` // always empty: parts need no cursor
	HTML map[string]string `json:"html,omitempty"`
}

// FollowParts keeps parts of a page about one ballot, book or list up to date. Each part is a template of the page, and
// read returns their data. If the client accepts JSON, it answers once. Otherwise it streams the parts that change, at
// most once a second.
func (s *Site) FollowParts(x *web.Exchange, page string, read func(*web.Exchange) (any, error), of ...string) error {
	said := map[string]string{}
	differ := func() (*partsUpdate, error) {
		data, err := read(x)
		if err != nil {
			return nil, err
		}
		n := &partsUpdate{HTML: map[string]string{}}
		for _, t := range of {
			var out strings.Builder
			if err := s.RenderPart(&out, x.Language, page, t, data); err != nil {
				return nil, err
			}

			// The first update includes empty parts, which may have had content when the page was rendered.
			if last, sent := said[t]; !sent || out.String() != last {
				said[t], n.HTML[t] = out.String(), out.String()
			}
		}
		return n, nil
	}
	changed, stop := s.Reader().Watch()
	defer stop()
	n, err := differ()
	if err != nil {
		return err
	}
	if strings.HasPrefix(x.Header.Get("Accept"), "application/json") {
		return x.SendJSON(n)
	}
	stream, err := x.OpenStream()
	if err != nil {
		return err
	}
	defer stream.Close()
	for {
		if len(n.HTML) > 0 {
			var raw []byte
			if raw, err = json.Marshal(n); err == nil {
				err = stream.Send("", "", string(raw))
			}
		} else {
			err = stream.KeepPageAlive()
		}
		if err == nil {
			select {
			case <-changed:
			case <-time.After(refreshInterval):
			case <-stream.Done():
				return nil
			}
			select {
			case <-time.After(time.Second):
			case <-stream.Done():
				return nil
			}
			n, err = differ()
		}
		if err != nil { // the response has started, so the error can only be logged
			s.Log.Debug("a stream ended", x.LogAttr(), "reason", err)
			return nil
		}
	}
}
