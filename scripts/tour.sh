# The manual's tour, for scripts that try a way of installing the program; to be sourced by them before they change directory.

tour_page=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../docs/operating/tour.md")

# tour stores a record, counts a vote and audits the ledger, with the page's own commands. The caller has created a node, and
# made pyvnode a function that runs the installed program.
tour() {
    local commands said
    commands=$(awk '/^#/ {wanted = /^##+ (A record|A vote|An audit)$/} /^```/ {inside = /^```sh/; next} wanted && inside && !/--data second/ {print $0 " || exit"}' "$tour_page")
    said=$(eval "$commands" 2>&1) || { echo "$said" >&2; return 1; }
    grep 'Ana Núñez' <<<"$said" && grep 'The motion is carried: 2 of 3' <<<"$said" && grep 'nothing found' <<<"$said"
}
