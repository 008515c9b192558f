package election_test

// Proxies, as the naive counter has them: whoever holds the vote of another is named in that registration, by voter ID.

// refusesProxy says why a registration cannot name the holder that it names; empty if it can.
func (n *naive) refusesProxy(r, old *registered) string {
	limit, _ := number(n.def["proxies"])
	if limit == 0 {
		r.proxy = ""
	}
	if r.proxy == "" || (old != nil && old.proxy == r.proxy) {
		return ""
	}
	if n.open != nil {
		return "proxy-late"
	}
	if r.proxy == r.nuuid || n.heldBy(r.nuuid, nil) > 0 {
		return "proxy-chain"
	}
	holder := n.activeOf(r.proxy)
	if holder == nil {
		return "proxy-unknown"
	}
	if holder.proxy != "" {
		return "proxy-chain"
	}
	if n.heldBy(r.proxy, old) >= limit {
		return "proxy-limit"
	}
	return ""
}

// heldBy returns how many votes somebody holds for others, without one of them.
func (n *naive) heldBy(nuuid string, without *registered) (held int64) {
	for _, r := range n.newest {
		if r.active && r.proxy == nuuid && r != without {
			held++
		}
	}
	return held
}

// proxies are the voters whose vote another one holds; nil in a ballot without.
func (n *naive) proxies() *pair {
	if limit, _ := number(n.def["proxies"]); limit == 0 {
		return nil
	}
	all := new(pair)
	for _, r := range n.newest {
		if r.active && r.proxy != "" {
			all.add(r)
		}
	}
	return all
}

// delegate makes a registration name a holder once in a while: most often somebody who is on the roll.
func (h *history) delegate(payload map[string]any) {
	if !h.statutes || !h.percent(35) {
		return
	}
	payload["proxy"] = pick(h, "nobody", payload["nuuid"].(string))
	if len(h.roll) > 0 && h.percent(90) {
		payload["proxy"] = h.roll[h.choose.IntN(len(h.roll))].nuuid
	}
}
