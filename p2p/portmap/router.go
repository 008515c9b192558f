package portmap

import (
	"context"
	"net"
	"net/netip"
	"strings"
	"time"

	"github.com/huin/goupnp"
	igd "github.com/huin/goupnp/dcps/internetgateway2"
	natpmp "github.com/jackpal/go-nat-pmp"
	"github.com/libp2p/go-netroute"
)

const requestTimeout = 2 * time.Second

// router forwards ports.
type router interface {
	externalIP(context.Context) (netip.Addr, error)
	// add maps p to an external port, and returns the port that the router chose.
	add(ctx context.Context, p port, external uint16) (uint16, error)
	remove(ctx context.Context, p port, external uint16) error
}

// findRouter returns the default gateway if it speaks UPnP or NAT-PMP, and nil otherwise.
func findRouter(ctx context.Context) router {
	routes, err := netroute.New()
	if err != nil {
		return nil
	}
	// This only reads the routing table, which rejects a lookup of 0.0.0.0.
	_, gateway, own, err := routes.Route(net.IPv4(192, 0, 2, 1))
	if err != nil || gateway == nil || !own.IsPrivate() {
		return nil
	}
	for _, device := range []string{igd.URN_WANConnectionDevice_1, igd.URN_WANConnectionDevice_2} {
		if r := findUPnP(ctx, device, gateway, own); r != nil {
			return r
		}
	}
	pmp := pmpRouter{natpmp.NewClientWithTimeout(gateway, requestTimeout)}
	if _, err := pmp.externalIP(ctx); err != nil {
		return nil
	}
	return pmp
}

// upnpService is the part that WANIPConnection and WANPPPConnection have in common.
type upnpService interface {
	GetExternalIPAddressCtx(context.Context) (string, error)
	AddPortMappingCtx(ctx context.Context, remote string, external uint16, protocol string, internal uint16,
		client string, enabled bool, description string, leaseSeconds uint32) error
	DeletePortMappingCtx(ctx context.Context, remote string, external uint16, protocol string) error
}

func findUPnP(ctx context.Context, device string, gateway, own net.IP) router {
	search, cancel := context.WithTimeout(ctx, 3*requestTimeout)
	defer cancel()
	found, _ := goupnp.DiscoverDevicesCtx(search, device) // an error means that none was found
	for _, d := range found {
		// Any device on the local network can answer the search.
		if d.Err != nil || !gateway.Equal(net.ParseIP(d.Location.Hostname())) {
			continue
		}
		all := services(igd.NewWANIPConnection2ClientsFromRootDevice(d.Root, d.Location))
		all = append(all, services(igd.NewWANIPConnection1ClientsFromRootDevice(d.Root, d.Location))...)
		all = append(all, services(igd.NewWANPPPConnection1ClientsFromRootDevice(d.Root, d.Location))...)
		for _, service := range all {
			r := upnpRouter{service, own}
			if ip, err := r.externalIP(ctx); err == nil && !ip.IsUnspecified() { // the connection is up
				return r
			}
		}
	}
	return nil
}

func services[S upnpService](found []S, _ error) (all []upnpService) {
	for _, s := range found {
		all = append(all, s)
	}
	return all
}

type upnpRouter struct {
	service upnpService
	own     net.IP
}

func (r upnpRouter) externalIP(ctx context.Context) (netip.Addr, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	text, err := r.service.GetExternalIPAddressCtx(ctx)
	if err != nil {
		return netip.Addr{}, err
	}
	return netip.ParseAddr(text)
}

func (r upnpRouter) add(ctx context.Context, p port, external uint16) (_ uint16, err error) {
	ctx, cancel := context.WithTimeout(ctx, 2*requestTimeout)
	defer cancel()
	for _, seconds := range []uint32{uint32(lease.Seconds()), 0} { // some routers grant only permanent leases
		err = r.service.AddPortMappingCtx(ctx, "", external, strings.ToUpper(p.protocol), p.number, r.own.String(), true, "pyvnode", seconds)
		if err == nil {
			break
		}
	}
	return external, err
}

func (r upnpRouter) remove(ctx context.Context, p port, external uint16) error {
	return r.service.DeletePortMappingCtx(ctx, "", external, strings.ToUpper(p.protocol))
}

// pmpRouter speaks NAT-PMP (RFC 6886). Its client has its own timeout and takes no context.
type pmpRouter struct{ client *natpmp.Client }

func (r pmpRouter) externalIP(ctx context.Context) (netip.Addr, error) {
	if err := ctx.Err(); err != nil {
		return netip.Addr{}, err
	}
	result, err := r.client.GetExternalAddress()
	if err != nil {
		return netip.Addr{}, err
	}
	return netip.AddrFrom4(result.ExternalIPAddress), nil
}

func (r pmpRouter) add(_ context.Context, p port, external uint16) (uint16, error) {
	result, err := r.client.AddPortMapping(p.protocol, int(p.number), int(external), int(lease.Seconds()))
	if err != nil {
		return 0, err
	}
	return result.MappedExternalPort, nil
}

func (r pmpRouter) remove(_ context.Context, p port, _ uint16) error {
	_, err := r.client.AddPortMapping(p.protocol, int(p.number), 0, 0)
	return err
}
