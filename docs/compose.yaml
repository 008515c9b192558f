# Four parties on one machine, to try a network: "podman load" or "docker load" the image, then "docker compose up".
# The log of each node shows a link, with which it is set up in a browser. On its own machine a party needs only one of these
# services, with an address in PYVNODE_LISTEN that the others reach.
x-node: &node
  image: localhost/pyvnode:latest
  network_mode: host # the console answers only to its own machine
  restart: unless-stopped
  healthcheck: # succeeds while the node answers
    test: [CMD, pyvnode, status]

services:
  office:
    <<: *node
    volumes: [office:/var/lib/pyvnode]
    environment:
      PYVNODE_LISTEN: /ip4/127.0.0.1/tcp/4711
      PYVNODE_WEB_LISTEN: 127.0.0.1:4781
      PYVNODE_LEGACY_LISTEN: "off"
  north:
    <<: *node
    volumes: [north:/var/lib/pyvnode]
    environment:
      PYVNODE_LISTEN: /ip4/127.0.0.1/tcp/4712
      PYVNODE_WEB_LISTEN: 127.0.0.1:4785 # a "proxy:" address needs port 4782
      PYVNODE_LEGACY_LISTEN: "off"
  south:
    <<: *node
    volumes: [south:/var/lib/pyvnode]
    environment:
      PYVNODE_LISTEN: /ip4/127.0.0.1/tcp/4713
      PYVNODE_WEB_LISTEN: 127.0.0.1:4783
      PYVNODE_LEGACY_LISTEN: "off"
  auditors:
    <<: *node
    volumes: [auditors:/var/lib/pyvnode]
    environment:
      PYVNODE_LISTEN: /ip4/127.0.0.1/tcp/4714
      PYVNODE_WEB_LISTEN: 127.0.0.1:4784
      PYVNODE_LEGACY_LISTEN: "off"

volumes:
  office:
  north:
  south:
  auditors:
