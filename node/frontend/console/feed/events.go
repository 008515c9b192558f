package feed

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"time"

	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/frontend/web"
)

// SendEvents streams updates as server-sent events, or responds once if the client accepts JSON.
// The query ?topics=records,status selects the topics, and ?after=ID or the Last-Event-ID header
// sets the starting point. With ?page=live, each topic is rendered by that page's template of the
// same name.
func (f *Feed) SendEvents(x *web.Exchange) error {
	w, err := f.readSubscription(x)
	if err != nil {
		return err
	}
	after := x.Header.Get("Last-Event-ID")
	if after == "" {
		after = x.URL.Query().Get("after")
	}
	if err := f.start(after, w); err != nil {
		return err
	}
	if strings.HasPrefix(x.Header.Get("Accept"), "application/json") {
		n, _, err := f.newsFor(w)
		if err != nil {
			return err
		}
		return x.SendJSON(n)
	}
	stream, err := x.OpenStream()
	if err != nil {
		return err
	}
	defer stream.Close()
	if err := f.followFeed(x, stream, w); err != nil { // the response has started, so the error can only be logged
		f.site.Log.Debug("a stream ended", x.LogAttr(), "reason", err)
	}
	return nil
}

// readSubscription reads the topics that the client wants.
func (f *Feed) readSubscription(x *web.Exchange) (*subscription, error) {
	q := x.URL.Query()
	w := &subscription{page: q.Get("page"), lang: x.Language, admin: x.HasRole(users.Admin)}
	for name := range strings.SplitSeq(q.Get("topics"), ",") {
		t := topic(name)
		needs, ok := topics[t]
		switch {
		case !ok:
			return nil, &problem.Problem{Class: problem.ClassUsage, Reason: "usage", Message: "topics names an unknown topic",
				Hint: "give a comma-separated list of records, standings, log, replicator, replication, pace, status, network or search"}
		case needs != 0 && !x.HasRole(needs):
			return nil, &web.Refusal{Status: http.StatusForbidden, Reason: web.RoleNeeded, Text: "error.role", On: needs.String()}
		case w.page != "" && !f.site.HasPart(w.page, name):
			return nil, &problem.Problem{Class: problem.ClassUsage, Reason: "usage", Message: "page names no page with such a part", Hint: "leave it out to get values"}
		}
		if !slices.Contains(w.topics, t) {
			w.topics = append(w.topics, t)
		}
	}
	return w, nil
}

// followFeed sends updates until the client leaves, reads too slowly or is logged out, or the node
// stops.
func (f *Feed) followFeed(x *web.Exchange, to *web.EventStream, w *subscription) error {
	keepAlive := to.KeepAlive
	if w.page != "" {
		keepAlive = to.KeepPageAlive
	}

	beat := time.NewTimer(web.Heartbeat)
	defer beat.Stop()
	for {
		n, more, err := f.newsFor(w)
		if err != nil {
			return err
		}
		if !n.empty() {
			raw, err := json.Marshal(n)
			if err != nil {
				return err
			}
			event := ""
			if n.Resync {
				event = "resync"
			}
			if err := to.Send(n.ID, event, string(raw)); err != nil {
				return err
			}
			beat.Reset(web.Heartbeat)
		}
		select {
		case <-more:
		case <-beat.C:
			if err := keepAlive(); err != nil {
				return err
			}
			beat.Reset(web.Heartbeat)
		case <-to.Done():
			return nil
		}
	}
}
