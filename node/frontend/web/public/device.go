package public

import (
	"pyvnode/node/apps/ballots"
	"pyvnode/node/frontend/web"
)

// deviceData is the data of the page "device", the cast-or-audit (Benaloh) challenge. device.js
// verifies an opened vote in the browser and sends nothing.
type deviceData struct {
	Ballots []ballots.ListedBallot // secret ballots that have a key
}

func (s *server) showDevice(x *web.Exchange) error {
	all, err := s.node.Elections().List(x.Context(), ballots.ListBallots{}, nil)
	if err != nil {
		return err
	}
	var data deviceData
	for _, b := range all {
		if b.Official && !b.Election.IsZero() {
			data.Ballots = append(data.Ballots, b)
		}
	}
	return x.ShowPage("device", data)
}
