package election

import "cmp"

// proxies tracks proxy votes according to the registrar's log. A holder casts each such vote with
// the represented voter's own card or at that voter's desk, so no other rule is affected.
type proxies struct {
	given Amount         // voters represented by a proxy
	holds map[string]int // number of proxy votes by the holder's voter ID
}

// Holder returns the voter ID of a voter's proxy holder. It returns "" if there is none or the
// ballot does not allow proxies.
func (d *Definition) Holder(r *Registration) string {
	if d.Proxies == 0 {
		return ""
	}
	return r.Proxy
}

// CastBy returns the voter ID of the person who casts a voter's vote: their proxy holder, or else
// the voter.
func (d *Definition) CastBy(r *Registration) string { return cmp.Or(d.Holder(r), r.VoterID) }

// ProxyGrant holds the facts that decide whether a voter, the grantor, may give their vote to another
// voter, the holder.
type ProxyGrant struct {
	Limit             int  // [Definition.Proxies]
	Opened            bool // the ballot has been opened
	Self              bool // the holder is the grantor
	GrantorHolds      int  // proxies that the grantor holds
	HolderUnknown     bool // the holder is not on the roll
	HolderRepresented bool // the holder has given their own vote to a proxy
	HolderHolds       int  // proxies that the holder has without this one
}

// ProxyFault is a reason why a proxy cannot be granted.
type ProxyFault int

// The faults of a proxy, in order of precedence.
const (
	ProxyNotAllowed         ProxyFault = iota // the ballot has no proxies
	ProxyTooLate                              // the ballot has been opened
	ProxyToSelf                               // the holder is the grantor
	ProxyFromHolder                           // the grantor holds proxies, which cannot be passed on
	ProxyToUnknownVoter                       // the holder is not on the roll
	ProxyToRepresentedVoter                   // the holder does not vote in person
	ProxyOverLimit                            // the holder has as many proxies as the ballot allows
)

// Faults applies the proxy rule. It returns every fault of the grant in order of precedence, or nil
// if the grant is valid. The count refuses a registration for the first fault.
func (g ProxyGrant) Faults() (faults []ProxyFault) {
	for fault, found := range [...]bool{
		ProxyNotAllowed:         g.Limit == 0,
		ProxyTooLate:            g.Opened,
		ProxyToSelf:             g.Self,
		ProxyFromHolder:         g.GrantorHolds > 0,
		ProxyToUnknownVoter:     g.HolderUnknown,
		ProxyToRepresentedVoter: g.HolderRepresented,
		ProxyOverLimit:          g.HolderHolds >= g.Limit,
	} {
		if found {
			faults = append(faults, ProxyFault(fault))
		}
	}
	return faults
}

// proxyFates maps faults to verdicts. ProxyNotAllowed has none: in a ballot without proxies, the
// count ignores the holder that a registration names.
var proxyFates = [...]fate{
	ProxyTooLate:            proxyLate,
	ProxyToSelf:             proxyChain,
	ProxyFromHolder:         proxyChain,
	ProxyToUnknownVoter:     proxyUnknown,
	ProxyToRepresentedVoter: proxyChain,
	ProxyOverLimit:          proxyLimit,
}

// mayHold decides whether a registration may name its proxy holder (rule V9). old is the index of
// the registration that it replaces, or -1. Keeping the same holder is always allowed.
func (t *tally) mayHold(r *Registration, old int32) fate {
	holder := t.def.Holder(r)
	if holder == "" || (old >= 0 && t.def.Holder(t.regs[old].Registration) == holder) {
		return undecided
	}
	n := t.active(holder)
	faults := ProxyGrant{
		Limit:             t.def.Proxies,
		Opened:            t.opened != nil && !t.def.InMeeting(),
		Self:              holder == r.VoterID,
		GrantorHolds:      t.holds[r.VoterID],
		HolderUnknown:     n < 0,
		HolderRepresented: n >= 0 && t.def.Holder(t.regs[n].Registration) != "",
		HolderHolds:       t.holds[holder],
	}.Faults()
	if len(faults) == 0 {
		return undecided
	}
	return proxyFates[faults[0]]
}

// hold records a registration's proxy, or removes it if sign is -1.
func (p *proxies) hold(d *Definition, r *Registration, sign int) {
	if holder := d.Holder(r); holder != "" {
		p.holds[holder] += sign
		p.given.Add(Amount{int64(sign), int64(sign) * r.Weight})
	}
}
