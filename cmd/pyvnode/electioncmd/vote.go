package electioncmd

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
	"pyvnode/node/apps/ballots/casting"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/network/bootstrap"
)

// voteCommand holds the state of one run of "vote", from the flags to the receipt.
type voteCommand struct {
	*cli.App
	ballot, network         string
	nodes, choices          []string
	blank, uncast, withdraw bool
	checkIn, leave          bool // for a meeting
	challenge               string
	status                  bool
	yes, dryRun             bool
	opened                  string
	wait                    string
	timeout                 time.Duration

	action  election.Action
	want    casting.Level
	card    *election.Card
	next    int // index of the card's next node to try
	dialled []*casting.Client
	asker   *terminal.Asker // nil without a terminal
}

func newVoteCmd(a *cli.App) *cobra.Command {
	v := &voteCommand{App: a}
	cmd := &cobra.Command{
		Use:   "vote [CARD] [--choice QUESTION=OPTION[,OPTION …] … | --blank | --uncast | --withdraw | --challenge[=TEXT] | --status | --check-in | --leave]",
		Short: "Vote by card at any node",
		Long: `Votes with a card from any machine. It needs a node's address, but no data directory. CARD is a file
with the card's text or code, or - for standard input. Without CARD, it prompts for the code without showing it. The
code is never an argument, which other users could see.

The network, ballot and nodes come from the card's text, or from --network, --ballot and --node. The command verifies
that the network matches the card, that the registrar defined the ballot, and that the card is registered. If the text
names no network, compare the one shown with the printed card.

It asks each question, unless you give --choice or --blank; omitted questions stay blank. It then shows the vote, and
signs and sends it once you confirm. A new vote replaces the previous one. --uncast retracts the vote, and --withdraw
permanently ends the registration. --challenge disputes the recorded vote, without changing the count.

In a meeting, the card votes on the current item. --check-in and --leave record your attendance.

Resending the same vote only shows its state. A vote is safe once it, its registration and the ballot's opening are
confirmed, and the count accepts it. Once the end of the ballot is announced, a last-minute vote is safe only when the
cosigners have backed a close that includes it. --wait safe waits for that. On a timeout the vote is still recorded, and the exit
code is 8.

In a secret ballot the vote is encrypted locally, and you get a tracker to find it at any party. Repeating the same
choice casts a new vote, so use --status to see the last one.

To audit the encryption, answer "check" when asked to send. The vote's contents are then written to a file, and the vote
is never sent. Verify the file against the tracker with "pyvnode election check-sealed" or another party's "Test a
device" page. --check does the same without asking, but is weaker, because the program knows of the audit in advance.`,
		Example: `  pyvnode vote card.txt
  pyvnode vote - --choice chair=ana --choice fee=yes --yes --wait safe < card.txt
  pyvnode vote --ballot 4f1d22…(64 digits) --node /dns4/node.example/tcp/4711/p2p/12D3KooW…`,
		Args: terminal.Arguments(cobra.MaximumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := v.check(cmd); err != nil {
				return err
			}
			return v.run(cmd.Context(), args)
		},
	}
	flags := cmd.Flags()
	flags.StringArrayVar(&v.nodes, "node", nil, "multiaddr of a node with its peer ID, instead of those on the card; repeat for more, which are tried in turn")
	flags.StringVar(&v.ballot, "ballot", "", "full ID of the ballot, 64 digits, if it is not in the card's text")
	flags.StringVar(&v.network, "network", "", "full ID of the network, 64 digits, if it is not in the card's text")
	flags.StringArrayVar(&v.choices, "choice", nil, "your choice in a question, by IDs or exact labels; repeat for more questions")
	flags.BoolVar(&v.blank, "blank", false, "choose nothing in any question")
	flags.BoolVar(&v.uncast, "uncast", false, "take the vote back")
	flags.BoolVar(&v.withdraw, "withdraw", false, "end the registration and its vote, permanently")
	flags.StringVar(&v.challenge, "challenge", "", "dispute the recorded vote, optionally with your own text")
	flags.Lookup("challenge").NoOptDefVal = "this is not what I did"
	flags.BoolVar(&v.checkIn, "check-in", false, "in a meeting: say that you are present")
	flags.BoolVar(&v.leave, "leave", false, "in a meeting: say that you have left")
	flags.BoolVar(&v.status, "status", false, "send nothing; show the state of the card's last vote")
	flags.StringVar(&v.opened, "check", "", "in a secret ballot: write the vote's contents to this file for an audit, instead of sending it")
	flags.BoolVar(&v.yes, "yes", false, "do not ask before signing")
	flags.BoolVar(&v.dryRun, "dry-run", false, "show what would be signed, and sign nothing")
	flags.StringVar(&v.wait, "wait", string(casting.Recorded), "wait until the vote is recorded, backed, confirmed or safe")
	flags.DurationVar(&v.timeout, "timeout", time.Minute, "how long to wait with --wait")
	return cmd
}

// check validates the flags before any prompt is shown.
func (v *voteCommand) check(cmd *cobra.Command) error {
	v.action = election.ActionCast
	given := 0
	for _, one := range []struct {
		given  bool
		action election.Action
	}{
		{len(v.choices) > 0, election.ActionCast}, {v.blank, election.ActionCast}, {v.uncast, election.ActionUncast},
		{v.withdraw, election.ActionWithdraw}, {cmd.Flags().Changed("challenge"), election.ActionChallenge}, {v.status, ""},
		{v.checkIn, election.ActionCast}, {v.leave, election.ActionUncast},
	} {
		if one.given {
			given++
			v.action = one.action
		}
	}
	if given > 1 {
		return terminal.UsageError("give one of: --choice, --blank, --uncast, --withdraw, --challenge, --status, --check-in, --leave", terminal.HelpHint(cmd))
	}
	if v.checkIn {
		v.choices = []string{election.AttendancePresent}
	}
	if v.opened != "" && (v.action != election.ActionCast || v.dryRun) {
		return terminal.UsageError("--check is for a vote that would be sent", "give --choice or --blank, and neither --dry-run nor another action")
	}
	var err error
	if v.want, err = casting.ParseLevel(v.wait); err != nil {
		return terminal.UsageError("--wait "+err.Error(), "")
	}
	if v.timeout <= 0 {
		return terminal.UsageError(fmt.Sprintf("--timeout %v: want a time such as 30s", v.timeout), "")
	}
	if v.JSON() && !v.needsNobody() {
		return terminal.UsageError("--format json cannot prompt for confirmation", "give --yes, or --dry-run to see what would be signed")
	}
	return nil
}

// needsNobody reports whether the command can run without asking for confirmation.
func (v *voteCommand) needsNobody() bool { return v.yes || v.dryRun || v.status || v.opened != "" }

func (v *voteCommand) run(ctx context.Context, args []string) error {
	if err := v.readCard(ctx, args); err != nil {
		return err
	}
	defer v.hangUp()
	c, p, key, err := v.connect(ctx)
	if err != nil {
		return err
	}
	if v.want != casting.Recorded && p.Genesis.Quorum == 0 {
		return terminal.UsageError("--wait: nobody cosigns in this network, so nothing is ever backed", "")
	}
	if !v.JSON() {
		if err := v.showBallot(p); err != nil {
			return err
		}
	}
	if p.Restored {
		v.Talk("warning: a node was restored from a backup or a copy during this ballot, and may have lost votes. " +
			"If you voted before, check with --status, and vote again if your vote is missing")
	}
	said, err := v.statement(ctx, p, key)
	if err != nil {
		return err
	}
	out := newVoted(p, said, v.dryRun)
	if !v.JSON() {
		if err := out.print(v.Stdout, p, said); err != nil {
			return err
		}
	}
	switch {
	case v.dryRun:
		v.Talk("Nothing was signed.")
		if v.JSON() {
			return terminal.PrintJSON(v.Stdout, out)
		}
		return nil
	case said.again && !v.status:
		v.Talk("The card has sent this already; it is not sent again.")
	case !v.needsNobody():
		ok, err := v.confirms(ctx, said)
		if err != nil {
			return err
		}
		if !ok {
			v.Talk("Nothing was signed.")
			return nil
		}
	}
	if v.opened != "" {
		return v.openVote(ctx, p, said, out)
	}
	if !said.again {
		if err := said.Sign(key); err != nil {
			return err
		}
		out.Statement.Sig = said.Sig
	}
	return v.send(ctx, c, p, said.Statement, election.CardKeyOf(key), out)
}

// confirms asks whether to sign and send. For a secret vote, whose tracker is already shown, the
// voter can audit it instead (a Benaloh challenge).
func (v *voteCommand) confirms(ctx context.Context, said *pendingStatement) (bool, error) {
	if said.opening == nil {
		return v.asker.Yes(ctx, "Sign this and send it?")
	}
	answer, err := v.asker.Line(ctx, `Sign this and send it? To see what is in it, and not send it, answer "check". [y/N/check] `)
	switch strings.ToLower(answer) {
	case "y", "yes":
		return true, err
	case "check":
		for v.opened == "" && err == nil {
			v.opened, err = v.asker.Line(ctx, "File for the opened vote: ")
		}
		return true, err
	}
	return false, err
}

// readCard reads the card and fills in missing parts from flags.
func (v *voteCommand) readCard(ctx context.Context, args []string) error {
	if err := v.parseCard(ctx, args); err != nil {
		return err
	}
	if err := v.completeCard(); err != nil {
		return err
	}
	switch {
	case v.card.Code.IsZero():
		return terminal.UsageError("the card's text has no code", "give the code alone, and what else the text says with --ballot, --network and --node")
	case v.card.Ballot == (record.ContentID{}):
		return terminal.UsageError("the card's ballot is unknown", "give its ID: --ballot")
	case len(v.card.Nodes) == 0:
		return terminal.UsageError("no node is named", "give the address of one: --node")
	}
	if v.asker = v.Asker(); v.asker == nil && !v.needsNobody() {
		return terminal.UsageError("there is no terminal for questions", "give --choice or --blank, and --yes")
	}
	return nil
}

// parseCard reads the card from a file, from standard input, or from the terminal.
func (v *voteCommand) parseCard(ctx context.Context, args []string) error {
	text, err := v.cardText(ctx, args)
	if err != nil {
		return err
	}
	if strings.TrimSpace(text) == "" {
		return &terminal.Failure{Code: terminal.ExitUsage, Reason: "bad-card", Message: "the card is empty", Hint: "it is the text that came with the card, or its code alone"}
	}
	if v.card, err = election.ParseCard(text); err != nil {
		return &terminal.Failure{Code: terminal.ExitUsage, Reason: "bad-card", Message: err.Error(), Hint: "compare it with the card, character by character"}
	}
	return nil
}

// completeCard fills in the card's missing parts from flags.
func (v *voteCommand) completeCard() error {
	for _, flag := range []struct {
		name, text string
		set        func(string) error
	}{
		{"ballot", v.ballot, func(text string) error { return completeCardPart(&v.card.Ballot, record.ParseContentID, text) }},
		{"network", v.network, func(text string) error { return completeCardPart(&v.card.Network, ledger.ParseHash, text) }},
	} {
		if flag.text == "" {
			continue
		}
		text := strings.ToLower(flag.text)
		if n := 2 * len(ledger.Hash{}); len(text) < n && strings.Trim(text, "0123456789abcdef") == "" {
			return terminal.UsageError(fmt.Sprintf("--%s takes the whole ID, of %d digits, and this has %d: the card's key depends on all of them, and no node is trusted to add the rest",
				flag.name, n, len(text)), "it is in the card's text, and on a node: pyvnode election status BALLOT --format json")
		}
		if err := flag.set(text); err != nil {
			return terminal.UsageError(fmt.Sprintf("--%s: %v", flag.name, err), "")
		}
	}
	if len(v.nodes) > 0 {
		v.card.Nodes = v.nodes
	}
	return nil
}

// completeCardPart sets part from a flag value. It returns an error if the card has a different
// value.
func completeCardPart[T comparable](part *T, parse func(string) (T, error), text string) error {
	got, err := parse(text)
	var none T
	if err == nil && *part != none && *part != got {
		err = errors.New("the card has a different value")
	}
	*part = got
	return err
}

// cardText returns the card's text from a file, standard input or a prompt.
func (v *voteCommand) cardText(ctx context.Context, args []string) (string, error) {
	var raw []byte
	read := func(in io.Reader) (err error) {
		raw, err = io.ReadAll(io.LimitReader(in, election.MaxCardText+1))
		return err
	}
	switch {
	case len(args) == 0:
		if !terminal.IsTerminal(v.Stdin) {
			return "", terminal.UsageError("there is no terminal to ask for the code", "give the card as a file, or - for standard input")
		}
		return v.Ask(ctx, "code on the card (it is not shown): ")
	case args[0] == "-":
		err := read(v.Stdin)
		return string(raw), err
	}
	if _, err := election.ParseCard(args[0]); err == nil {
		return "", terminal.UsageError("a code is not given as an argument: others on this machine can see it, and it is kept in the shell's history",
			"run pyvnode vote without it, and it asks for the code; or give a file, or - for standard input")
	}
	err := terminal.WithFile(args[0], func(f *os.File) error { return read(f) })
	return string(raw), err
}

// connect tries the card's nodes in order until one knows the ballot and the card.
func (v *voteCommand) connect(ctx context.Context) (*casting.Client, *casting.Paper, ed25519.PrivateKey, error) {
	var failed error
	for v.next < len(v.card.Nodes) {
		c, err := v.dialNext(ctx)
		if err == nil {
			p, key, asking := v.askNode(ctx, c)
			if asking == nil {
				return c, p, key, nil
			}
			err = asking
		}
		if ctx.Err() != nil || errors.As(err, new(*terminal.Failure)) {
			return nil, nil, nil, err
		}
		failed = errors.Join(failed, err)
	}
	return nil, nil, nil, failed
}

// dialNext connects to the next of the card's nodes.
func (v *voteCommand) dialNext(ctx context.Context) (*casting.Client, error) {
	peers, err := settings.ParsePeers(v.card.Nodes[v.next : v.next+1])
	v.next++
	if err != nil {
		return nil, terminal.UsageError("--node "+err.Error(), "")
	}
	c, err := casting.Dial(ctx, peers[0])
	if err != nil {
		return nil, err
	}
	v.dialled = append(v.dialled, c)
	// Pages show the first network's ID, so --network may name one whose parties have changed since.
	if v.network != "" {
		if chain, err := bootstrap.FetchChain(ctx, peers[0], &v.card.Network); err == nil {
			v.card.Network = chain.Last().Network()
		}
	}
	return c, nil
}

// hangUp closes all connections.
func (v *voteCommand) hangUp() {
	for _, c := range v.dialled {
		_ = c.Close()
	}
}

// askNode fetches the ballot and the card's registration from a node.
func (v *voteCommand) askNode(ctx context.Context, c *casting.Client) (*casting.Paper, ed25519.PrivateKey, error) {
	if v.card.Network.IsZero() {
		if err := v.learnNetwork(ctx, c); err != nil {
			return nil, nil, err
		}
	}
	p, key, err := c.CardOf(ctx, v.card.Network, v.card.Ballot, v.card.Code)
	if err != nil && v.action == election.ActionChallenge {
		p, err = c.ObjectionPaper(ctx, v.card.Network, election.CardKeyOf(key), err)
	}
	if err == nil && p.Registration == nil {
		err = &casting.RefusedError{Refusal: casting.Refusal{Reason: casting.RefusedNotRegistered,
			Message: fmt.Sprintf("no registration of this ballot that it knows names the card %v", election.CardKeyOf(key))}}
	}
	if err == nil {
		p, err = v.inMeeting(ctx, c, p, election.CardKeyOf(key))
	}
	return p, key, err
}

// inMeeting returns the ballot in which the card acts. For a meeting that is its latest item, unless
// the member checks in or leaves.
func (v *voteCommand) inMeeting(ctx context.Context, c *casting.Client, p *casting.Paper, card election.CardKey) (*casting.Paper, error) {
	attends := v.checkIn || v.leave
	challengesMeeting := p.Item == nil && v.action == election.ActionChallenge
	switch {
	case p.Definition.Meeting == nil && attends:
		return nil, terminal.UsageError("--check-in and --leave need the card of a meeting", "")
	case p.Definition.Meeting == nil || attends || challengesMeeting:
		return p, nil
	}
	item, err := c.Item(ctx, p, card)
	switch {
	case err != nil || item.Registration != nil:
		return item, err
	case v.action == election.ActionChallenge: // for example, against being left off the roll
		return p, nil
	case item.Definition.By != "":
		return nil, terminal.UsageError(fmt.Sprintf("%q is voted on by %s, not by card", item.Definition.Title, item.Definition.By), "")
	case p.Ended == casting.RefusedReplaced:
		return nil, &casting.RefusedError{Refusal: casting.Refusal{Reason: p.Ended, Message: "the card was replaced by a new one, for the member or their proxy holder"}}
	case !item.Open:
		return nil, &casting.RefusedError{Refusal: casting.Refusal{Reason: casting.RefusedBeforeOpen, Message: "the item is not open here yet"}}
	}
	return nil, &terminal.Failure{Code: terminal.ExitDenied, Reason: "not-present", Message: fmt.Sprintf("the card is not on the roll of %q", item.Definition.Title),
		Hint: "check in with --check-in or at the door, and try again in a moment"}
}

// learnNetwork accepts the network that the node reports, if it matches the card's link or the voter
// confirms it.
func (v *voteCommand) learnNetwork(ctx context.Context, c *casting.Client) error {
	g, err := c.Genesis(ctx, v.card.Ballot)
	if err != nil {
		return err
	}
	network := g.Network()
	otherNetwork := &terminal.Failure{Code: terminal.ExitBad, Reason: "other-network", Message: "the node and the card belong to different networks; nothing was signed", Hint: "ask another node"}
	if prefix := v.card.NetworkPrefix; len(prefix) > 0 {
		if !bytes.HasPrefix(network[:], prefix) {
			return otherNetwork
		}
		v.card.Network = network
		return nil
	}
	v.Talk("The node says that its network is %q, %v. You gave nothing to compare that with.", g.Name, network)
	if !v.yes && v.asker != nil {
		ok, err := v.asker.Yes(ctx, "Is that the network on the card?")
		if err != nil {
			return err
		}
		if !ok {
			return otherNetwork
		}
	}
	v.card.Network = network
	return nil
}

// showBallot prints the ballot and the card's last statement.
func (v *voteCommand) showBallot(p *casting.Paper) error {
	d := p.Definition
	if p.Withheld {
		return terminal.Pairs(v.Stdout, [2]string{"ballot ID", d.ID.String()}, [2]string{"network", p.Genesis.Name})
	}
	rows := [][2]string{
		{"ballot", d.Title}, {"ballot ID", d.ID.String()},
		{"network", p.Genesis.Name}, {"network ID", p.Genesis.Network().String()},
		{"registrar", cli.Party(p.Genesis.Parties, d.Registrar)},
	}
	if p.Former != nil {
		rows = append(rows, [2]string{"amended", "the ballot on the card was changed before it opened, and this is what it asks now"})
	}
	if d.Test {
		rows = append(rows, [2]string{"test", "this ballot is a test"})
	}
	rows = append(rows, secrecyRow(p))
	if d.SoleTrustee() {
		rows = append(rows, [2]string{"trustee", p.Genesis.Parties.List(d.Sealed.Trustees) + " holds the only key: you are trusting it not to read your vote"})
	} else if d.Sealed != nil {
		rows = append(rows, [2]string{"trustees", fmt.Sprintf("any %d of these %d parties together can open the count: %s",
			d.Sealed.Threshold, len(d.Sealed.Trustees), p.Genesis.Parties.List(d.Sealed.Trustees))})
	}
	for _, risk := range p.Risks() {
		rows = append(rows, [2]string{"warning", riskTexts[risk]})
	}
	if r := p.Registration; r != nil && d.Weights {
		rows = append(rows, [2]string{"weight", strconv.FormatInt(r.Weight, 10)})
	}
	if len(p.Known) > 0 {
		k := &p.Known[0]
		rows = append(rows, [2]string{"last", statementText(p, &k.Statement)})
		if k.Place != nil {
			rows = append(rows, [2]string{"recorded", cli.PlaceText(k.Place.Origin, k.Place.Seq)})
		}
	}
	return terminal.Pairs(v.Stdout, rows...)
}

// secrecyRow states whether the vote is open or secret. Every step shows it.
func secrecyRow(p *casting.Paper) [2]string {
	switch {
	case p.Withheld:
		return [2]string{"card", "replaced or withdrawn: it no longer opens the ballot, but can challenge"}
	case p.Definition.Sealed != nil:
		return [2]string{"secret", "your choices are encrypted here, and only the totals are published"}
	case p.Genesis.Private:
		return [2]string{"open", "members, and anyone else who can read the result, can see this vote beside your voter ID"}
	}
	return [2]string{"open", "everybody can see this vote, beside your voter ID"}
}

var riskTexts = map[casting.Risk]string{
	casting.RiskWeights:   "votes count by weight: if few voters have the same weight as you, the totals can reveal your vote",
	casting.RiskFewVoters: "fewer than ten people can vote, so the totals can reveal your vote",
}

// statementText describes a statement signed by the card.
func statementText(p *casting.Paper, s *election.Statement) string {
	switch {
	case s.Action != election.ActionCast:
		return strings.TrimSpace(string(s.Action) + " " + s.Text)
	case s.Sealed != nil:
		return "a secret vote, tracker " + p.Tracker(s, p.Registration.Card)
	}
	return p.Definition.Say(s.Choices)
}

// pendingStatement is the statement that the card is about to send.
type pendingStatement struct {
	*election.Statement
	again   bool             // Statement is an identical one that was already signed and sent
	choices election.Choices // plaintext of a new vote; a secret vote's Statement has only the ciphertext
	opening *sealed.Opening  // set for a new secret vote
}

// statement builds the statement to sign.
func (v *voteCommand) statement(ctx context.Context, p *casting.Paper, key ed25519.PrivateKey) (*pendingStatement, error) {
	if v.status {
		v.warnOfOtherVote(p)
		if len(p.Known) == 0 {
			return nil, &terminal.Failure{Code: terminal.ExitNotFound, Reason: "nothing-said", Message: "the node has no vote or other statement from this card",
				Hint: "a vote that was sent to another node may not have reached this one yet"}
		}
		return &pendingStatement{Statement: &p.Known[0].Statement, again: true}, nil
	}
	if p.Ended != "" && v.action != election.ActionChallenge && len(p.Known) == 0 {
		return nil, &casting.RefusedError{Refusal: *casting.RefuseEnded(p.Definition, p.Ended, p.Deadline)}
	}
	out := new(pendingStatement)
	var err error
	if v.action == election.ActionCast {
		if out.choices, err = v.chosen(ctx, p); err != nil {
			return nil, err
		}
	}
	if len(p.Known) > 0 {
		last := &p.Known[0].Statement
		if last.Action == v.action && last.Sealed == nil && last.Text == v.challenge && maps.EqualFunc(last.Choices, out.choices.Canonical(), slices.Equal) {
			v.warnOfOtherVote(p)
			out.Statement, out.again = last, true
			return out, nil
		}
	}
	v.warnOfEffect(p)
	out.Statement, out.opening, err = p.Next(key, v.action, out.choices, v.challenge, time.Now())
	if err == nil && v.opened != "" && out.opening == nil {
		err = terminal.UsageError("--check: votes of this ballot are open, so there is nothing encrypted to check", "")
	}
	return out, err
}

// chosen returns the choices from the command line, or prompts for them.
func (v *voteCommand) chosen(ctx context.Context, p *casting.Paper) (election.Choices, error) {
	d := p.Definition
	if v.blank {
		return election.Choices{}, nil
	}
	if len(v.choices) > 0 {
		c, err := d.Choose(v.choices)
		if err != nil {
			return nil, terminal.UsageError("--choice: "+err.Error(), "see the questions and options: call it without --choice, or see pyvnode election status")
		}
		return c, nil
	}
	if v.asker == nil || v.JSON() {
		return nil, terminal.UsageError("no choice was given", "give --choice for each question, or --blank")
	}
	c := election.Choices{}
	for i := range d.Questions {
		ids, err := v.askQuestion(ctx, p, i)
		if err != nil {
			return nil, err
		}
		if len(ids) > 0 {
			c[d.Questions[i].ID] = ids
		}
	}
	return c, nil
}

// askQuestion prompts until the answer is valid.
func (v *voteCommand) askQuestion(ctx context.Context, p *casting.Paper, i int) ([]string, error) {
	d := p.Definition
	q := &d.Questions[i]
	if err := terminal.Pairs(v.Stdout, secrecyRow(p), [2]string{fmt.Sprintf("%d of %d:", i+1, len(d.Questions)), q.Text}); err != nil {
		return nil, err
	}
	if err := printWording(v.Stdout, q.Details, d.Rewords); err != nil {
		return nil, err
	}
	for n, o := range q.Options {
		if err := terminal.Columns(v.Stdout, []int{4, 0}, fmt.Sprintf("%4d", n+1), o.Label); err != nil {
			return nil, err
		}
	}
	prompt := "Choose one by its number, or nothing for a blank vote: "
	switch {
	case q.Rule != "":
		prompt = "Rank them by their numbers, your first choice first, with commas between, or nothing for a blank vote: "
	case q.Max > 1:
		prompt = fmt.Sprintf("Choose %s by their numbers, with commas between, or nothing for a blank vote: ", q.Takes())
	}
	for {
		line, err := v.asker.Line(ctx, prompt)
		if err != nil || line == "" {
			return nil, err
		}
		var names []string
		for part := range strings.SplitSeq(line, ",") {
			part = strings.TrimSpace(part)
			if n, err := strconv.Atoi(part); err == nil && 1 <= n && n <= len(q.Options) {
				part = q.Options[n-1].ID
			}
			names = append(names, part)
		}
		ids, err := q.Choose(strings.Join(names, ","))
		if err == nil {
			_, err = d.Plain(election.Choices{q.ID: ids})
		}
		if err == nil {
			return ids, nil
		}
		v.Talk("%v", err)
	}
}
