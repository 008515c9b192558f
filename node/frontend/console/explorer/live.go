package explorer

import (
	"slices"
	"strings"
	"time"

	"pyvnode/node/base/access/users"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/console/feed"
	"pyvnode/node/frontend/web"
)

// liveData is what the page "live" shows.
type liveData struct {
	Now        string // where live updates start
	Topics     string
	Filter     string
	Records    *feed.Rows[records.Listed]
	Log        *feed.Rows[feed.LogLine] // nil for users who are not administrators
	Replicator *feed.Rows[feed.ReplicatorLine]
	Pace       []feed.PaceColumn
	Levels     []string
	Level      string // the log level of all parts; empty if they differ
}

func (h *Handlers) showLive(x *web.Exchange) error {
	data := liveData{Now: h.Feed.CurrentID(), Topics: "records,standings,replicator,pace", Pace: h.Feed.Pace(), Filter: x.URL.Query().Get("filter")}
	newest, _, err := h.Reader().Newest(x.Context(), feed.MaxRows)
	if err != nil {
		return err
	}
	matches := func(texts ...string) bool {
		return strings.Contains(strings.ToLower(strings.Join(texts, " ")), strings.ToLower(data.Filter))
	}
	parties := h.Reader().Genesis().Parties
	newest = slices.DeleteFunc(newest, func(l records.Listed) bool { return !matches(l.Kind, l.Header.String(), parties.Of(l.Origin), l.Says) })
	data.Records = &feed.Rows[records.Listed]{Rows: newest}
	now, err := h.Feed.Replication(x.Context(), h.Status())
	if err != nil {
		return err
	}
	lines := feed.ReplicatorLog(nil, now, time.Now())
	lines = slices.DeleteFunc(lines, func(l feed.ReplicatorLine) bool { return !matches(l.With, string(l.What), l.Details) })
	data.Replicator = &feed.Rows[feed.ReplicatorLine]{Rows: lines[:min(len(lines), feed.MaxRows)], More: uint64(max(0, len(lines)-feed.MaxRows))}
	if x.HasRole(users.Admin) {
		data.Topics += ",log"
		lines, _, _ := h.Tail.LinesAfter(0, feed.MaxRows)
		lines = slices.DeleteFunc(lines, func(l feed.LogLine) bool { return !matches(l.Level, l.Part, l.Message, l.Details) })
		data.Log = &feed.Rows[feed.LogLine]{Rows: lines}
		data.Levels, data.Level = []string{"debug", "info", "warn", "error"}, h.commonLogLevel()
	}
	return x.ShowPage("live", data)
}

// commonLogLevel returns the log level if all parts of the node have the same; otherwise nothing.
func (h *Handlers) commonLogLevel() (level string) {
	for _, of := range h.Node.Levels().Levels() {
		if level != "" && of != level {
			return ""
		}
		level = of
	}
	return level
}

// setLogLevels sets the log level of all parts.
func (h *Handlers) setLogLevels(x *web.Exchange) error {
	level := x.PostFormValue("level")
	err := operations.SetLogLevels.Do(x.Context(), h.Caller(x), h.Node.Levels(), []string{level})
	if err != nil {
		return err
	}
	h.Log.Info("log levels set", "level", level, "by", x.User.Name)
	return x.Redirect("/live")
}
