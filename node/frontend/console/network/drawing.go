package network

import (
	"fmt"

	"pyvnode/node/core/health"
)

// Drawing is the layout of the network's picture: this node in the middle, and a column of boxes on
// each side.
type Drawing struct {
	Sides [2][]Box
}

// Box is a party, or a group of other computers.
type Box struct {
	Party     *health.Holder // nil for a group
	Observers bool           // the group is the observers, and not the original clients
	Clients   int            // the number of original clients

	Connected bool
	Delivered bool   // the newest record came from this party in one hop
	X, Y      string // where the box's line ends, as percentages of the space between the columns
}

// Draw lays out the picture of a network.
func Draw(h *health.Holdings) Drawing {
	var boxes []Box
	if h.OriginalClients != nil {
		boxes = append(boxes, Box{Clients: *h.OriginalClients, Connected: *h.OriginalClients > 0})
	}
	if h.Observers > 0 {
		boxes = append(boxes, Box{Observers: true, Connected: true})
	}
	for i := range h.Holders {
		if p := &h.Holders[i]; !p.Own {
			delivered := h.Newest != nil && h.Newest.Origin == p.Origin && h.Newest.Hops == 1
			boxes = append(boxes, Box{Party: p, Connected: p.Peer != nil, Delivered: delivered})
		}
	}

	half := len(boxes) / 2
	d := Drawing{Sides: [2][]Box{boxes[:half], boxes[half:]}}
	for side, column := range d.Sides {
		for i := range column {
			middle := (float64(i) + 0.5) / float64(len(column)) // the boxes of a column have equal heights
			column[i].X = fmt.Sprintf("%d%%", 100*side)
			column[i].Y = fmt.Sprintf("%.1f%%", 100*middle)
		}
	}
	return d
}
