package election_test

import (
	"maps"
	"slices"
)

// document is the result in the form of the vectors.
func (n *naive) document(at string) map[string]any {
	status, domain := "provisional", at
	if n.closed != nil {
		status, domain = "closed", n.closed.Hash
	}
	counts := map[string]int{}
	verdicts := []any{}
	for _, id := range slices.Sorted(maps.Keys(n.verdicts)) {
		v := n.verdicts[id]
		counts[v.class+"/"+v.reason]++
		facts := v.facts
		if facts == nil {
			facts = map[string]int64{}
		}
		verdicts = append(verdicts, []any{id, v.class, v.reason, facts})
	}
	questions := []any{}
	for _, q := range n.questions() {
		questions = append(questions, n.question(q))
	}
	closing := ""
	if n.closing != nil {
		closing = n.closing.Hash
	}
	test, _ := number(n.def["test"])
	return map[string]any{
		"alarms": n.alarms(), "ballot": n.ballot, "challenges": n.sortedChallenges(), "closing": closing, "counts": counts, "domain": domain,
		"digest": label(64, "verdicts", canonical(verdicts)), "flags": n.flags(), "missing": n.missing(), "network": n.w.genesis.Network,
		"questions": questions, "rules": 1, "status": status, "test": test, "verdicts": verdicts,
	}
}

func (n *naive) sortedChallenges() [][3]string {
	all := append([][3]string{}, n.challenges...)
	slices.SortFunc(all, func(a, b [3]string) int { return slices.Compare(a[:], b[:]) })
	return all
}

// missing: serving desks without a shut, cosigners without a view of the closing; nobody before
// there is one.
func (n *naive) missing() map[string][]string {
	cosigners, desks := []string{}, []string{}
	if n.closing == nil {
		return map[string][]string{"cosigners": cosigners, "desks": desks}
	}
	views := n.viewers(n.domain)
	for _, c := range n.w.genesis.Cosigners {
		if !views[c] {
			cosigners = append(cosigners, c)
		}
	}
	for _, d := range n.desks {
		served, shut := false, false
		for _, e := range n.entries() {
			if e.Origin == d && e.Kind == "ballot" {
				v := n.verdicts[e.Hash]
				served = served || v.reason == "serve"
				shut = shut || (v.reason == "shut" && n.forThis(e))
			}
		}
		if served && !shut {
			desks = append(desks, d)
		}
	}
	return map[string][]string{"cosigners": cosigners, "desks": desks}
}

func (n *naive) forThis(shut *item) bool {
	return shut.Payload["ballot"] == n.ballot || (n.closing != nil && slices.Contains(texts(shut.Payload["closings"]), n.closing.Hash))
}

// flags: one voter ID with several electronic IDs, or the reverse.
func (n *naive) flags() []string {
	flagged := set{}
	for _, a := range n.newest {
		for _, b := range n.newest {
			switch {
			case a.nuuid == b.nuuid && a.uuid != b.uuid:
				flagged["voter-id "+a.nuuid] = true
			case a.nuuid != b.nuuid && a.uuid == b.uuid:
				flagged["electronic-id "+a.uuid] = true
			}
		}
	}
	return append([]string{}, slices.Sorted(maps.Keys(flagged))...)
}

// alarms names the logs of which two incompatible entries are backed.
func (n *naive) alarms() []string {
	all := set{}
	for _, e := range n.backed() {
		if n.w.genesis.K > 0 && !n.unrivalled(e) {
			all[e.Origin] = true
		}
	}
	return append([]string{}, slices.Sorted(maps.Keys(all))...)
}

type pair [2]int64

func (p *pair) add(r *registered) { p[0]++; p[1] += r.weight }

type totals struct {
	Blank      pair            `json:"blank"`
	NotVoted   pair            `json:"not_voted"`
	Options    map[string]pair `json:"options"`
	Registered pair            `json:"registered"`
	Valid      pair            `json:"valid"`
	Withdrawn  pair            `json:"withdrawn"`
	Sealed     pair            `json:"sealed,omitzero"`
}

// sum adds up one question over the voters of a group.
func (n *naive) sum(q map[string]any, of func(*registered) bool) totals {
	t := totals{Options: map[string]pair{}}
	for _, o := range texts(q["options"]) {
		t.Options[o] = pair{}
	}
	for _, r := range n.newest {
		if r.removed || r.replacedBy != nil || !of(r) {
			continue
		}
		t.Registered.add(r)
		d := r.decides()
		picked, _ := unranked(q, d.vote[q["id"].(string)])
		if q["rule"] != nil {
			picked = picked[:min(1, len(picked))]
		}
		switch {
		case d.state == "withdrawn":
			t.Withdrawn.add(r)
		case d.state != "cast":
			t.NotVoted.add(r)
		case n.sealed() && !n.unsealed:
			t.Sealed.add(r)
		case len(picked) == 0:
			t.Blank.add(r)
		default:
			t.Valid.add(r)
			for _, o := range picked {
				p := t.Options[o]
				p.add(r)
				t.Options[o] = p
			}
		}
	}
	return t
}

func (n *naive) question(q map[string]any) map[string]any {
	class := func(c string) func(*registered) bool { return func(r *registered) bool { return r.class == c } }
	all := n.ofAll(q)
	tie, depends := n.outcome(q, all)
	return map[string]any{
		"all": all, "id": q["id"], "tie": tie, "outcome_depends": depends,
		"contested":         n.sum(q, (*registered).isContested),
		"without_contested": n.sum(q, func(r *registered) bool { return !r.isContested() }),
		"roll":              n.sum(q, class("roll")), "late": n.sum(q, class("late")), "replaced": n.sum(q, class("replaced")),
	}
}

// outcome: ties are reported, and whether late, replaced and contested voters could turn the result.
func (n *naive) outcome(q map[string]any, all totals) (tie, depends int) {
	if n.def["rules"] == int64(3) || (n.sealed() && !n.isOpen()) { // see decides3
		return 0, 0
	}
	var doubtful int64
	for _, r := range n.newest {
		if !r.removed && r.replacedBy == nil && (r.class != "roll" || r.isContested()) {
			doubtful += r.weight
		}
	}
	var votes []int64
	for _, p := range all.Options {
		votes = append(votes, p[1])
	}
	slices.Sort(votes)
	slices.Reverse(votes)
	seats, ok := number(q["seats"])
	if !ok {
		seats = 1
	}
	if int64(len(votes)) > seats {
		margin := votes[seats-1] - votes[seats]
		if margin == 0 {
			tie = 1
		}
		if doubtful > 0 && margin <= 2*doubtful {
			depends = 1
		}
	}
	threshold, has := q["threshold"].(map[string]any)
	if !has || doubtful == 0 {
		return tie, depends
	}
	base := map[any]int64{"registered": all.Registered[1], "cast": all.Valid[1] + all.Blank[1], "valid": all.Valid[1]}[threshold["of"]]
	passes := func(v int64) bool {
		more := threshold["more"].([]any)
		num, _ := number(more[0])
		den, _ := number(more[1])
		return v*den > base*num
	}
	for _, v := range votes {
		if passes(v-doubtful) != passes(v) || passes(v+doubtful) != passes(v) {
			depends = 1
		}
	}
	return tie, depends
}
