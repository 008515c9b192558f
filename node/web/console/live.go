package console

import (
	"slices"
	"strings"
	"time"

	"pyvnode/node/access/users"
	"pyvnode/node/records"
	"pyvnode/node/web"
)

// liveData is what the page "live" shows.
type liveData struct {
	Now        string // where live updates start
	Topics     string
	Filter     string
	Records    *newRows[records.Listed]
	Log        *newRows[LogLine] // nil for users who are not administrators
	Replicator *newRows[replicatorLine]
	Pace       []paceOf
	Levels     []string
	Level      string // the log level of all parts; empty if they differ
}

func (c *console) showLive(x *web.Exchange) error {
	data := liveData{Now: c.feed.currentID(), Topics: "records,standings,replicator,pace", Pace: c.pace.columns(), Filter: x.URL.Query().Get("filter")}
	newest, _, err := c.Node.Reader().Newest(x.Context(), feedRows)
	if err != nil {
		return err
	}
	matches := func(texts ...string) bool {
		return strings.Contains(strings.ToLower(strings.Join(texts, " ")), strings.ToLower(data.Filter))
	}
	parties := c.Node.Reader().Genesis().Parties
	newest = slices.DeleteFunc(newest, func(l records.Listed) bool { return !matches(l.Kind, l.Header.String(), parties.Of(l.Origin), l.Says) })
	data.Records = &newRows[records.Listed]{Rows: newest}
	now, err := replicationOf(x.Context(), c.Node, c.status())
	if err != nil {
		return err
	}
	lines := replicatorLog(nil, now, time.Now())
	lines = slices.DeleteFunc(lines, func(l replicatorLine) bool { return !matches(l.With, string(l.What), l.Details) })
	data.Replicator = &newRows[replicatorLine]{Rows: lines[:min(len(lines), feedRows)], More: uint64(max(0, len(lines)-feedRows))}
	if x.HasRole(users.Admin) {
		data.Topics += ",log"
		lines, _, _ := c.Tail.linesAfter(0, feedRows)
		lines = slices.DeleteFunc(lines, func(l LogLine) bool { return !matches(l.Level, l.Part, l.Message, l.Details) })
		data.Log = &newRows[LogLine]{Rows: lines}
		data.Levels, data.Level = []string{"debug", "info", "warn", "error"}, c.commonLogLevel()
	}
	return x.ShowPage("live", data)
}

// commonLogLevel returns the log level if all parts of the node have the same; otherwise nothing.
func (c *console) commonLogLevel() (level string) {
	for _, of := range c.Node.Levels().Levels() {
		if level != "" && of != level {
			return ""
		}
		level = of
	}
	return level
}

// setLogLevels sets the log level of all parts.
func (c *console) setLogLevels(x *web.Exchange) error {
	level := x.PostFormValue("level")
	err := c.withJournal(x, "log levels set", "", level, func() error { return c.Node.Levels().Set(level) })
	if err != nil {
		return err
	}
	c.log.Info("log levels set", "level", level, "by", x.User.Name)
	return x.Redirect("/live")
}
