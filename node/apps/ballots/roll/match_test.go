package roll

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pyvnode/node/base/vault"
)

// club generates a member list and its update, and records the correct pairing between them.
type club struct {
	*rand.Rand
	names         int  // number of possible forenames and of surnames; a low one gives many namesakes
	streets, born bool // the files have these columns
	serial        int

	before, after []*vault.Person
	truth         []int // the index in before of each person in after, or -1 for a joiner
}

func (c *club) fresh(format string) string {
	c.serial++
	return fmt.Sprintf(format, c.serial)
}

func (c *club) surname() string { return fmt.Sprintf("S%07dx", c.IntN(c.names)) }

func (c *club) move(p *vault.Person) {
	if c.streets {
		p.Address = c.fresh("%d Quay")
	}
}

// person returns a new person. Some have no email address, and some live with an earlier member.
func (c *club) person() *vault.Person {
	forename := fmt.Sprintf("F%07dx", c.IntN(c.names))
	p := &vault.Person{Name: forename + " " + c.surname(), Number: c.fresh("%d")}
	c.move(p)
	if c.born {
		p.Born = c.fresh("day %d")
	}

	switch n := c.IntN(10); {
	case n < 6:
		p.Email = c.fresh("%d@example.org")
	case n < 8 && len(c.before) > 0:
		relative := c.before[c.IntN(len(c.before))]
		p.Name = forename + " " + strings.Fields(relative.Name)[1]
		p.Email, p.Address = relative.Email, relative.Address
	}
	return p
}

// change lets a person marry, move, get a new email address, or stay as they are.
func (c *club) change(p *vault.Person) {
	switch c.IntN(12) {
	case 0:
		p.Name = strings.Fields(p.Name)[0] + " " + c.surname()
	case 1:
		c.move(p)
	case 2:
		p.Email = c.fresh("%d@example.org")
	}
}

// generate makes both lists. People leave, join, and have up to the given number of changes each.
func (c *club) generate(size, changes int) {
	for range size {
		c.before = append(c.before, c.person())
	}
	for i, old := range c.before {
		if c.IntN(10) == 0 {
			c.after = append(c.after, c.person())
			c.truth = append(c.truth, -1)
		}
		if c.IntN(10) == 0 {
			continue
		}
		now := *old
		for range changes {
			c.change(&now)
		}
		c.after = append(c.after, &now)
		c.truth = append(c.truth, i)
	}
}

// renumber gives both lists running numbers.
func (c *club) renumber() {
	for _, list := range [][]*vault.Person{c.before, c.after} {
		for i, p := range list {
			p.Number = strconv.Itoa(i + 1)
		}
	}
}

// mixNumbers renumbers the lists, swaps two numbers, reuses those of leavers, or gives somebody an unused one.
func (c *club) mixNumbers() {
	a, b := c.after[c.IntN(len(c.after))], c.after[c.IntN(len(c.after))]
	switch c.IntN(5) {
	case 0:
		c.renumber()
	case 1:
		a.Number, b.Number = b.Number, a.Number
	case 2:
		joiners := 0
		for i, old := range c.before {
			if n := slices.Index(c.truth[joiners:], -1); n >= 0 && !slices.Contains(c.truth, i) {
				joiners += n + 1
				c.after[joiners-1].Number = old.Number
			}
		}
	case 3:
		a.Number = c.fresh("%d")
	}
}

// distance counts the details other than the number in which two people differ.
func distance(a, b *vault.Person) (n int) {
	for _, same := range []bool{a.Name == b.Name, a.Email == b.Email, a.Address == b.Address, a.Born == b.Born} {
		if !same {
			n++
		}
	}
	return n
}

// looksLike reports whether a row is indistinguishable from a member, given only the two files. The
// row must have the member's name and number, or one of the two and at most one differing detail
// besides the number. It must also be no closer to the member that it really describes.
func (c *club) looksLike(row, member int) bool {
	now, old := c.after[row], c.before[member]
	if own := c.truth[row]; own >= 0 && distance(c.before[own], now) < distance(old, now) {
		return false
	}

	sameName := old.Name == now.Name
	sameNumber := old.Number == now.Number
	if old.Born != now.Born { // it looks like a corrected birth date only if little else has changed
		return sameName && sameNumber && old.Email == now.Email
	}
	if !namesOverlap(vault.PersonKey(old.Name), vault.PersonKey(now.Name)) {
		return false
	}
	return (sameName && sameNumber) || ((sameName || sameNumber) && distance(old, now) <= 1)
}

// looksNew reports whether a member's row is indistinguishable from a newcomer, given only the two
// files. Both the name and the number must have changed. In a renumbered list, the row must also have
// kept no email address, street or birth date.
func (c *club) looksNew(row int, renumbered bool) bool {
	now, old := c.after[row], c.before[c.truth[row]]
	kept := func(a, b string) bool { return a != "" && a == b }
	trace := kept(old.Email, now.Email) || kept(old.Address, now.Address) || kept(old.Born, now.Born)
	return old.Name != now.Name && old.Number != now.Number && (!trace || !renumbered)
}

func describe(p *vault.Person) string { return string(p.Canonical()) }

func newClub(seed uint64, names int) *club {
	return &club{Rand: rand.New(rand.NewPCG(seed, 0)), names: names, streets: seed%2 == 0, born: seed%5 == 0}
}

func TestMatchIsNeverSilentlyWrong(t *testing.T) {
	t.Parallel()
	rows, excused := 0, 0
	seeds := []uint64{10719, 13967} // a row fits another member exactly, which none of the first thousand has
	for seed := range uint64(1000) {
		seeds = append(seeds, seed)
	}

	for _, seed := range seeds {
		c := newClub(seed, 8)
		c.generate(20, 2)
		c.mixNumbers()
		pairs, renumbered := Match(c.before, c.after, nil)
		rows += len(pairs)

		for row, pair := range pairs {
			own := c.truth[row]
			ownIsTaken := slices.ContainsFunc(pairs, func(p Pairing) bool { return p.Known == own })
			switch {
			case pair.Known == own, pair.Unsure, pair.Like >= 0:
			case pair.Known >= 0 && !c.looksLike(row, pair.Known):
				t.Errorf("seed %d: %v is silently taken for %v", seed, describe(c.after[row]), describe(c.before[pair.Known]))
			case pair.Known < 0 && !ownIsTaken && !c.looksNew(row, renumbered):
				t.Errorf("seed %d: %v is silently added again as %v", seed, describe(c.before[own]), describe(c.after[row]))
			default:
				excused++
			}
		}
	}
	t.Logf("the files cannot tell for %d of %d rows", excused, rows)
	if excused > rows/100 {
		t.Error("too many rows are excused")
	}
}

// TestOrdinaryUpdateRaisesNoDoubts covers lists whose numbers stay, with one change for each person at most.
func TestOrdinaryUpdateRaisesNoDoubts(t *testing.T) {
	t.Parallel()
	for seed := range uint64(300) {
		c := newClub(seed, 1_000_000)
		c.generate(30, 1)
		for row, own := range c.truth[:5] {
			if own >= 0 {
				c.before[own].Name, c.after[row].Name = "John Smith", "John Smith"
			}
		}

		pairs, renumbered := Match(c.before, c.after, nil)
		for row, pair := range pairs {
			if renumbered || pair != (Pairing{Known: c.truth[row], Like: -1}) {
				t.Fatalf("seed %d: %v gets %+v; renumbered: %v", seed, describe(c.after[row]), pair, renumbered)
			}
		}
	}
}

func BenchmarkMatch(b *testing.B) {
	for _, size := range []int{10_000, 100_000} {
		for _, names := range []int{1, 300} {
			c := newClub(0, names)
			c.generate(size, 2)
			c.renumber()
			b.Run(fmt.Sprintf("rows=%d/names=%d", size, names*names), func(b *testing.B) {
				for b.Loop() {
					Match(c.before, c.after, nil)
				}
			})
		}
	}
}
