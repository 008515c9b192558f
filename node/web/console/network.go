package console

import (
	"pyvnode/node/access/users"
	"pyvnode/node/health"
	"pyvnode/node/problem"
	"pyvnode/node/records"
	"pyvnode/node/web"
)

// networkData is what the page "network" shows.
type networkData struct {
	Now         string // where live updates start
	Status      *health.Status
	Replication *replication
	Evidence    []records.Accusation
	Originals   bool // the user can change the original servers
	Admin       bool
	Reach       reachData
	Earlier     bool // the network has a predecessor
}

func (c *console) showNetwork(x *web.Exchange) error {
	data := networkData{Now: c.feed.currentID(), Status: c.status(), Originals: x.HasRole(users.Admin) && c.Node.Originals() != nil,
		Admin: x.HasRole(users.Admin), Earlier: c.hasEarlier() && x.HasRole(users.Officer|users.Treasurer)}
	data.Reach = c.reachData(data.Status, "/network")
	var err error
	if data.Replication, err = replicationOf(x.Context(), c.Node, data.Status); err != nil {
		return err
	}
	for _, ev := range c.Node.Reader().Evidence() {
		data.Evidence = append(data.Evidence, records.AccusationOf(ev))
	}
	return x.ShowPage("network", data)
}

// heldPart is the share of this node's ledger that another party has.
type heldPart struct {
	Width int    // width of its bar, in percent
	Lacks uint64 // entries
}

// heldBy returns a party's share of all entries as its node last reported, or nil if it has not.
func heldBy(p health.Party, all uint64) *heldPart {
	switch {
	case p.Own:
		return &heldPart{Width: 100}
	case p.Peer == nil || p.Peer.Digest == nil || all == 0:
		return nil
	}
	held := min(p.Peer.Entries, all)
	return &heldPart{Width: int(held * 100 / all), Lacks: all - held}
}

// sendEvidence responds with the proof of a node's misbehaviour, as a file that anyone can verify.
func (c *console) sendEvidence(x *web.Exchange) error {
	ev, err := c.Node.Reader().FindEvidence(x.PathValue("id"))
	if err != nil {
		return err
	}
	return x.SendFile(ev.ID().Short()+".evidence", "application/octet-stream", ev.Bytes())
}

// addOriginalServer adds a server of the original protocol, to which records are sent.
func (c *console) addOriginalServer(x *web.Exchange) error {
	return c.changeOriginalServers(x, "host added", Originals.AddHost)
}

func (c *console) removeOriginalServer(x *web.Exchange) error {
	return c.changeOriginalServers(x, "host deleted", Originals.RemoveHost)
}

func (c *console) changeOriginalServers(x *web.Exchange, what string, change func(Originals, string) error) error {
	host := x.PostFormValue("host")
	originals, err := c.originals()
	if err != nil {
		return err
	}
	if err := c.withJournal(x, what, host, "", func() error { return change(originals, host) }); err != nil {
		return &problem.Problem{Class: problem.ClassUsage, Reason: "host", Message: problem.MessageOf(err), Hint: "give it as HOST:PORT, such as 192.0.2.7:6666"}
	}
	return x.Redirect("/network#originals")
}

// originals returns the part of the node that serves the original protocol.
func (c *console) originals() (Originals, error) {
	if o := c.Node.Originals(); o != nil {
		return o, nil
	}
	return nil, &problem.Problem{Class: problem.ClassNotFound, Reason: "not-found", Message: "this node serves no original clients", Hint: "whoever runs this machine can turn that on"}
}
