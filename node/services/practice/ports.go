package practice

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
)

// FreePorts returns n loopback ports that are free. They are below the ephemeral range, so the system does
// not give one to another program while its node is stopped.
func FreePorts(ctx context.Context, n int) (ports []int, err error) {
	const first, count = 20000, 12000
	start := rand.IntN(count) // two practices may start at once

	var config net.ListenConfig
	for i := 0; i < count && len(ports) < n; i++ {
		port := first + (start+i)%count
		probe, err := config.Listen(ctx, "tcp", fmt.Sprint("127.0.0.1:", port))
		if err != nil {
			continue
		}
		if err := probe.Close(); err != nil {
			return nil, fmt.Errorf("free port %d: %w", port, err)
		}
		ports = append(ports, port)
	}

	if len(ports) < n {
		return nil, fmt.Errorf("only %d of the %d ports that are needed are free on 127.0.0.1", len(ports), n)
	}
	return ports, nil
}
