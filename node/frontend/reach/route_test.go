package reach

import (
	"net"
	"net/netip"
	"testing"
	"time"

	"pyvnode/node/base/settings"
	"pyvnode/node/core/health"
)

func TestNoRouteOutIsAnOutage(t *testing.T) {
	t.Parallel()
	address, err := settings.ParseAddress("proxy:https://vote.example.org/")
	must(t, err)
	s := start(t, Options{Config: Config{Address: address, Listen: freeAddress(t).String(), HasRouteOut: func() bool { return false }}})
	if a := s.Test(t.Context()); a.Problem == nil || a.Problem.Reason != "offline" {
		t.Errorf("the problem is %+v", a.Problem)
	}
}

func TestWhichAddressesNeedARouteOut(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		proxy  bool
		tested string
		want   bool
	}{
		{true, "100.101.102.103", true},
		{true, "fd7a:115c:a1e0::1", true},
		{true, "127.0.0.1", true},
		{true, "192.168.1.5", false},
		{false, "192.168.1.5", false},
		{false, "127.0.0.1", false},
		{false, "93.184.215.14", true},
	} {
		if got := needsRouteOut(c.proxy, netip.MustParseAddr(c.tested)); got != c.want {
			t.Errorf("needsRouteOut(%v, %s) = %v", c.proxy, c.tested, got)
		}
	}
}

func TestOnlyOutsideEvidenceShowsThatItWorks(t *testing.T) {
	t.Parallel()
	now := time.Now()
	for name, c := range map[string]struct {
		address health.Address
		want    bool
	}{
		"own test":           {health.Address{Kind: health.AddressProxy, Tested: now}, false},
		"yesterday's phone":  {health.Address{Kind: health.AddressProxy, Tested: now, Arrived: now.AddDate(0, 0, -1)}, false},
		"phone":              {health.Address{Kind: health.AddressProxy, Tested: now, Arrived: now}, true},
		"phone, then broken": {health.Address{Kind: health.AddressProxy, Tested: now, Arrived: now, Problem: noLAN()}, false},
		"partner's test":     {health.Address{Kind: health.AddressOwn, Tested: now, TestedBy: "North"}, true},
		"partner's old test": {health.Address{Kind: health.AddressOwn, Tested: now.Add(-arrivalLife), TestedBy: "North"}, false},
		"no certificate":     {health.Address{Kind: health.AddressOwn, Tested: now, TestedBy: "North", Pending: true}, false},
		"untested":           {health.Address{Kind: health.AddressVia}, false},
		"partner's address":  {health.Address{Kind: health.AddressVia, Tested: now}, true},
	} {
		if got := WorksFromOutside(&c.address); got != c.want {
			t.Errorf("%s: works is %v", name, got)
		}
	}
}

func TestWhichRoutesLeadOut(t *testing.T) {
	t.Parallel()
	link := func(name, ip string) localAddress {
		return localAddress{netip.MustParseAddr(ip), name, net.FlagUp | net.FlagRunning | net.FlagPointToPoint}
	}
	exitNode := link("tailscale0", "100.101.102.103")
	modem := link("wwan0", "100.72.3.9")

	for name, c := range map[string]struct {
		links []localAddress // the first has the default route
		want  bool
	}{
		"modem":                  {[]localAddress{modem, exitNode}, true},
		"exit node over a modem": {[]localAddress{exitNode, modem}, true},
		"exit node alone":        {[]localAddress{exitNode, link("docker0", "172.17.0.1")}, false},
		"exit node on macOS":     {[]localAddress{link("utun4", "100.101.102.103")}, false},
	} {
		if got := leadsOut(c.links[0].ip, c.links); got != c.want {
			t.Errorf("%s: leadsOut = %v", name, got)
		}
	}
}
