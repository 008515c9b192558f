package health

import (
	"fmt"
	"strconv"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/count/livecount"
	"pyvnode/node/problem"
)

// Vouched says how far a running node's ledger is vouched for.
type Vouched struct {
	Cosigners int                `json:"cosigners"`
	Quorum    int                `json:"quorum"`
	Words     string             `json:"words"`  // what they are good for; see [Resilience]
	Events    count.Reach        `json:"events"` // of undisputed entries; all but witness entries are events
	Silent    []livecount.Silent `json:"silent"` // cosigners that have had something to vouch for, for a while
	Alarms    []livecount.Alarm  `json:"alarms"`
	CutOff    *livecount.Since   `json:"cut_off,omitempty"` // nobody else has vouched for this node's entries, for a while
}

// silentAfter is how many times as long as something waits for a witness entry a cosigner is silent
// before that is said. With k cosigners connected everything is confirmed by then.
const silentAfter = 4

// Silent returns the cosigners that are silent for so long that an operator should know.
func Silent(l *livecount.Ledger, now time.Time, witness time.Duration) []livecount.Silent {
	return l.Silent(now, silentAfter*witness)
}

// VouchedIn returns how far a ledger is vouched for, nil if nobody cosigns. Witness is how long
// something waits for a witness entry.
func VouchedIn(l *livecount.Ledger, now time.Time, witness time.Duration) *Vouched {
	r := l.Rules()
	if r.Quorum == 0 {
		return nil
	}
	v := &Vouched{
		Cosigners: len(r.Cosigners), Quorum: r.Quorum, Words: ResilienceOf(r).Words, Events: l.Events(),
		Silent: append([]livecount.Silent{}, Silent(l, now, witness)...), Alarms: append([]livecount.Alarm{}, l.Alarms()...),
	}
	if since, ok := l.CutOff(); ok && now.Sub(since.At) >= silentAfter*witness {
		v.CutOff = &since
	}
	return v
}

// Lasting says in words for how long something has been so.
func Lasting(since livecount.Since, now time.Time) string {
	d := now.Sub(since.At).Round(time.Second)
	if since.AtStart {
		return fmt.Sprintf("since this node was started, %v ago, or longer", d)
	}
	return fmt.Sprintf("for %v", d)
}

// Resilience says what the cosigners of a network are good for.
type Resilience struct {
	Withstands int    `json:"withstands"`  // so many lying cosigners
	MayBeAway  int    `json:"may_be_away"` // so many, and entries are still confirmed
	Words      string `json:"words"`
	Advice     string `json:"advice,omitempty"`
}

// ResilienceOf returns what the cosigners are good for that a genesis document names.
func ResilienceOf(r *ledger.Rules) Resilience {
	const enough = 4 // the fewest that withstand a liar while one is away
	var v Resilience
	v.Withstands, v.MayBeAway = r.Liars()
	if len(r.Cosigners) < enough {
		v.Advice = "four parties or more: they withstand 1 liar while 1 is away"
	}
	if len(r.Cosigners) == 0 {
		v.Words = "nobody vouches for anything here: all is one party's word"
		return v
	}
	liars, away := "no liar", "none"
	if v.Withstands > 0 {
		liars = problem.Plural(v.Withstands, "liar", "liars")
	}
	if v.MayBeAway > 0 {
		away = strconv.Itoa(v.MayBeAway)
	}
	v.Words = fmt.Sprintf("withstands %s; %s may be away", liars, away)
	return v
}
