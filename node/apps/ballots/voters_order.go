package ballots

import (
	"cmp"
	"slices"
	"strings"
)

// SortRegistrations puts a batch of voters into the order in which it is published: by voter ID,
// with holders before the voters whose proxies they hold. The order depends only on what the
// ledger shows anyway. In the order of the member list, it would put a name to every voter ID.
//
// A caller that splits a batch must sort it first, or the parts reveal that order.
func SortRegistrations(voters []Registering) {
	slices.SortStableFunc(voters, func(a, b Registering) int {
		return compareVoters(a.VoterID, a.Proxy, b.VoterID, b.Proxy)
	})
}

// compareVoters orders two voters, given by their IDs and those of their proxy holders.
func compareVoters(a, holderOfA, b, holderOfB string) int {
	return cmp.Or(boolToInt(holderOfA != "")-boolToInt(holderOfB != ""), strings.Compare(a, b))
}
