package mail

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
)

const (
	// noticeEvery is the interval of checks for notices. A notice is sent when two checks in a row
	// find it, so that a passing state, or a task that somebody is doing right now, causes none.
	noticeEvery = 2 * time.Minute
	// noticeMemory is how long a notice must have been gone before it is sent again.
	noticeMemory = 24 * time.Hour
)

// Notice is something that an officer should know.
type Notice struct {
	Key  string // stays the same while the text changes, as a count in it may
	Text string
}

// A TaskLister returns the tasks that wait for a user.
type TaskLister func(ctx context.Context, user string) ([]Notice, error)

// SetTaskLister sets the source of the tasks in notices. Without one, they have only warnings.
func (s *Service) SetTaskLister(list TaskLister) { s.tasks.Store(&list) }

// Subscription is a request to send a user's notices to an address.
type Subscription struct {
	User    string `json:"user"`
	Address string `json:"address"` // empty to stop them
}

// Subscribe starts or stops a user's notices.
func (s *Service) Subscribe(ctx context.Context, sub Subscription) error {
	return s.updateConfig(func(c *config) (err error) {
		if sub.Address == "" {
			delete(c.Subscribers, sub.User)
			return nil
		}
		if !s.o.IsOfficer(ctx, sub.User) {
			return problem.Refuse(problem.ClassNotFound, "no-such-user", "notices go to administrators, officers and treasurers", "there is no such user").Try(problem.ListUsers)
		}
		c.Subscribers[sub.User], err = parseAddress(sub.Address)
		return err
	})
}

// sendNotices checks for notices until ctx is done. They need no queue: one that could not be sent
// is found again by the next check.
func (s *Service) sendNotices(ctx context.Context) {
	var seen map[string]bool
	for {
		seen = s.notify(ctx, seen)
		select {
		case <-time.After(noticeEvery):
		case <-ctx.Done():
			return
		}
	}
}

// notify sends each subscriber one message with their new notices. It takes the IDs that the
// previous check found, and returns those of this one.
func (s *Service) notify(ctx context.Context, before map[string]bool) (seen map[string]bool) {
	c, now := s.config.Load(), time.Now().Truncate(time.Hour).UTC()
	if c.Setup == nil || len(c.Subscribers) == 0 {
		return nil
	}
	status := s.o.Status()
	var warnings []Notice
	for _, w := range status.Warnings {
		if w.Grave {
			warnings = append(warnings, Notice{w.Reason, asSentence(w.Message) + " " + asSentence(w.Hint)})
		}
	}
	// notified has the hour in which each notice that was sent was last seen.
	seen, notified := map[string]bool{}, map[string]time.Time{}
	maps.Copy(notified, c.Notified)
	maps.DeleteFunc(notified, func(_ string, at time.Time) bool { return now.Sub(at) > noticeMemory })
	for user, address := range c.Subscribers {
		if !s.o.IsOfficer(ctx, user) {
			continue
		}
		l, fresh := newOfficeLetter("notice.subject", "Organisation", s.o.Branding().Name), []string{}
		for _, n := range append(s.tasksOf(ctx, user), warnings...) {
			id := noticeID(user, n.Key)
			if n.Key == reasonLocked { // each restart is news, and waiting will not fix it
				id = noticeID(user, n.Key+status.Started.String())
			}
			if seen[id] = true; !notified[id].IsZero() {
				notified[id] = now
			} else if before[id] || n.Key == reasonLocked {
				l.add(Block{Text: n.Text})
				fresh = append(fresh, id)
			}
		}
		if len(fresh) == 0 {
			continue
		}
		l.say("notice.where", "Console", status.Web)
		if err := s.sendNow(ctx, address, l.Letter); err != nil {
			s.o.Log.Warn("a notice could not be emailed", "user", user, "reason", explain.Error(err).Reason)
			continue
		}
		for _, id := range fresh {
			notified[id] = now
		}
	}
	if !maps.EqualFunc(notified, c.Notified, time.Time.Equal) {
		if err := s.updateConfig(func(c *config) error { c.Notified = notified; return nil }); err != nil {
			s.o.Log.Warn("cannot record which notices were sent", "error", err)
			s.rememberNotified(notified)
		}
	}
	return seen
}

// rememberNotified updates only memory, so that a full disk is not reported at every check.
func (s *Service) rememberNotified(notified map[string]time.Time) {
	s.configMu.Lock()
	defer s.configMu.Unlock()
	c := *s.config.Load()
	c.Notified = notified
	s.config.Store(&c)
}

func (s *Service) tasksOf(ctx context.Context, user string) []Notice {
	list := s.tasks.Load()
	if list == nil {
		return nil
	}
	tasks, err := (*list)(ctx, user)
	if err != nil && ctx.Err() == nil {
		s.o.Log.Warn("cannot list the tasks for a notice", "user", user, "error", err)
	}
	return tasks
}

func noticeID(user, key string) string {
	sum := sha256.Sum256([]byte(user + "\n" + key))
	return fmt.Sprintf("%x", sum[:12])
}

// asSentence capitalises a message and ends it with a full stop.
func asSentence(text string) string {
	if text == "" {
		return ""
	}
	first, size := utf8.DecodeRuneInString(text)
	return string(unicode.ToUpper(first)) + strings.TrimSuffix(text[size:], ".") + "."
}
