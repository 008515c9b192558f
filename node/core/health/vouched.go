package health

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/count/livecount"
	"pyvnode/node/base/problem"
)

// Vouched reports how much of a running node's ledger is confirmed.
type Vouched struct {
	Cosigners int                `json:"cosigners"`
	Quorum    int                `json:"quorum"`
	Words     string             `json:"words"`  // the fault tolerance in words; see [Resilience]
	Events    count.Reach        `json:"events"` // counts of undisputed entries, except witness entries
	Silent    []livecount.Silent `json:"silent"` // cosigners that are overdue in vouching
	Alarms    []livecount.Alarm  `json:"alarms"`
	CutOff    *livecount.Since   `json:"cut_off,omitempty"` // set if no other party has vouched for this node's entries for a while
	// Counting means that the node is still counting after a start, so Events is not yet known.
	Counting bool `json:"counting,omitempty"`
}

// A cosigner is reported as silent after this many witness intervals. With a quorum of cosigners
// connected, everything is confirmed by then.
const silentAfter = 4

// Silent returns the cosigners that have been silent long enough to warn the operator.
func Silent(l *livecount.Ledger, now time.Time, witness time.Duration) []livecount.Silent {
	return l.Silent(now, silentAfter*witness)
}

// VouchedIn reports how much of a ledger is confirmed, or returns nil if the network has no
// cosigners. witness is the witness interval.
func VouchedIn(l *livecount.Ledger, now time.Time, witness time.Duration) *Vouched {
	r := l.Rules()
	if r.Quorum == 0 {
		return nil
	}
	counting := livecount.Counting(context.Background(), l)
	v := &Vouched{
		Counting:  counting,
		Cosigners: len(r.Cosigners), Quorum: r.Quorum, Words: ResilienceOf(r).Words, Events: l.Events(),
		Silent: append([]livecount.Silent{}, Silent(l, now, witness)...), Alarms: append([]livecount.Alarm{}, l.Alarms()...),
	}
	if since, ok := l.CutOff(); ok && now.Sub(since.At) >= silentAfter*witness {
		v.CutOff = &since
	}
	return v
}

// Counting is the reason of the warning that a node has not finished counting after its start.
const Counting = "counting"

// countingMessage is the text of the [Counting] warning. It says "may be" because the count can
// finish after the warning is made, but before the data that it accompanies is read. The text must
// still be true then.
const countingMessage = "this node is still counting confirmations, so more records may be confirmed than it shows"

func countingWarning() Warning {
	return Warning{
		Reason:  Counting,
		Message: countingMessage,
		Hint:    "wait: it takes up to a minute for each million entries; if it takes much longer, see the node's log",
	}
}

// WithCounting returns a copy of w that also says that the node is counting, for a response that has room
// for only one warning.
func WithCounting(w Warning) *Warning {
	w.Message += "; " + countingMessage
	return &w
}

// SplitCounting undoes [WithCounting], so that each of the two warnings has its own reason. It returns any
// other warning alone.
func SplitCounting(w Warning) []Warning {
	message, joined := strings.CutSuffix(w.Message, "; "+countingMessage)
	if !joined {
		return []Warning{w}
	}
	w.Message = message
	return []Warning{w, countingWarning()}
}

// SaysCounting reports whether w says that the node is counting. w may be nil.
func SaysCounting(w *Warning) bool { return w != nil && strings.HasSuffix(w.Message, countingMessage) }

// checkCounting warns while the states of records are not yet known.
func (w *warnings) checkCounting(v *Vouched) {
	if v != nil && v.Counting {
		w.all = append(w.all, countingWarning())
	}
}

// Lasting describes in words how long a condition has lasted.
func Lasting(since livecount.Since, now time.Time) string {
	d := now.Sub(since.At).Round(time.Second)
	if since.AtStart {
		return fmt.Sprintf("since this node was started, %v ago, or longer", d)
	}
	return fmt.Sprintf("for %v", d)
}

// Resilience is the fault tolerance of a network's cosigners.
type Resilience struct {
	Withstands int    `json:"withstands"`  // number of Byzantine cosigners tolerated
	MayBeAway  int    `json:"may_be_away"` // number that may be offline while entries are still confirmed
	Words      string `json:"words"`
	Advice     string `json:"advice,omitempty"`
}

// ResilienceOf returns how many Byzantine and offline cosigners a network's rules tolerate.
func ResilienceOf(r *ledger.Rules) Resilience {
	const enough = 4 // the fewest that tolerate one Byzantine and one offline cosigner
	var v Resilience
	v.Withstands, v.MayBeAway = r.Liars()
	if len(r.Cosigners) < enough {
		v.Advice = "four parties or more: they tolerate 1 dishonest party while 1 is offline"
	}
	if len(r.Cosigners) == 0 {
		v.Words = "nobody vouches for anything here: all is one party's word"
		return v
	}
	dishonest, offline := "no dishonest party", "none"
	if v.Withstands > 0 {
		dishonest = problem.Plural(v.Withstands, "dishonest party", "dishonest parties")
	}
	if v.MayBeAway > 0 {
		offline = strconv.Itoa(v.MayBeAway)
	}
	v.Words = fmt.Sprintf("tolerates %s; %s may be offline", dishonest, offline)
	return v
}
