package proof

import (
	"fmt"
	"io"

	"pyvnode/ledger"
)

// WritePolicy writes the network's trust policy for third-party verifiers (C2SP tlog-policy): the
// logs, the cosigners and the quorum. The caller lists the logs, because an open network can have
// logs that its genesis document does not mention.
func WritePolicy(w io.Writer, g *ledger.Genesis, logs []ledger.Origin) error {
	p := new(policyWriter)
	p.line("# whose checkpoints count in the network %s", g.Network())
	for _, o := range logs {
		p.line("log %s", newParty(g, o, asOrigin))
	}
	if len(g.Cosigners) == 0 {
		p.line("quorum none")
	} else {
		names := ""
		for i, o := range g.Cosigners {
			p.line("witness w%d %s", i+1, newParty(g, o, asCosigner))
			names += fmt.Sprintf(" w%d", i+1)
		}
		p.line("group cosigners %d%s", g.Quorum, names)
		p.line("quorum cosigners")
	}
	_, err := w.Write(p.text)
	return err
}

type policyWriter struct{ text []byte }

func (p *policyWriter) line(format string, args ...any) {
	p.text = append(fmt.Appendf(p.text, format, args...), '\n')
}
