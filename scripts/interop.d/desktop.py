"""An election whose desk has the original's desktop programs.

Pyvnode writes ballots.pydb and voters.pydb. The original's own database reads them, and finds a voter by the voter ID, as
the programs' dialogs do. (Their search by name is broken.) A vote is made of them field by field as pyvvote does, which has windows and cannot run here: its library
signs it, and saves it with a request for the replicator. The original's replicator sends it to the desk's node, where it counts. A
vote with a birth date is refused there, and does not keep back the next one.
"""

import json
import os
import time
import uuid

from servers import Node, Original, Replicator, Session, pyvhash, wait_until

import pyvpacker
from pydbase import twincore
from pyvcommon import pyvindex

VOTERS = [str(uuid.uuid4()) for _ in range(3)]
COMMIT = "9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08"


def core(root, name):
    """Opens a database as the desktop programs do."""
    opened = twincore.TwinCore(str(root / name), 0)
    opened.packer = pyvpacker.packbin()
    opened.hashname = os.path.splitext(opened.fname)[0] + ".hash.id"
    return opened


def payload(opened, position):
    return opened.packer.decode_data(opened.get_rec(position)[1])[0]["PayLoad"]


def vote(ballot, voter, choice, **more):
    """The fields that pyvvote fills in, from the two databases."""
    fields = {"nuuid": voter["uuid"], "name": voter["name"], "ndob": voter["dob"], "nnow": voter["now"], "noper": voter["oper"],
              "uuid": str(uuid.uuid1()), "vguid": str(uuid.uuid1()), "vouid": str(uuid.uuid1()), "now": "2026-12-18T10:00:00", "voper": "admin",
              "buuid": ballot["uuid"], "bname": ballot["name"], "dob": ballot["dob"], "vprim": choice, "vsec": "", "vnotes": ""}
    return {**fields, **{f"can{n}": ballot[f"can{n}"] for n in range(1, 9)}, **more}


def save(root, fields):
    """Saves a vote and asks for its replication, as pyvvote does."""
    made = pyvhash.BcData(header=fields["uuid"])
    made.addpayload(fields)
    made.datax["stamp"] = str(time.time())
    made.num_zeros = 1  # as with its option --weak: a proof of four takes a minute here
    made.hasharr()
    while not made.powarr():
        pass
    chain = root / "chain" / "vote"
    chain.mkdir(parents=True, exist_ok=True)
    packer = pyvpacker.packbin()
    twincore.TwinCore(str(chain / "initial.pydb"), 0).save_data(fields["uuid"], packer.encode_data("", made.datax))
    request = {"header": fields["uuid"], "now": "", "iso": "", "stamp": time.time(), "processed": "00000"}
    twincore.TwinCore(str(chain / "replic.pydb"), 0).save_data(fields["uuid"], packer.encode_data("", request))


def run(report, work, pyvnode):
    report.heading("An election with the original's desktop programs at its desk:")
    node, site = Node(work, pyvnode, "desk"), Original(work, "site")
    clock = work / "site-clock"
    clock.touch()
    replicator = Replicator(work, site, clock)
    try:
        node.do("init", "--strength", 1)
        (node.work / "1234").write_text("1234")
        (node.work / "1234").chmod(0o600)
        node.do("user", "add", "admin", "--replicator", "--from", "127.0.0.1/32", "--password-file", node.work / "1234")
        node.do("user", "role", "admin", "+desk")
        node.do("legacy", "personal-votes", "yes")  # so that the ballot decides
        node.do("election", "define", "--recorded", "--title", "New roof", "--option", "Yes", "--option", "No", "--desk", "this", "--original")
        node.do("election", "serve", "New roof")
        for voter in VOTERS:
            node.do("election", "register", "New roof", "--commit", COMMIT, "--desk", "this", "--voter", voter)
        node.do("election", "open", "New roof")
        node.do("election", "export", "New roof", "--original", site.root)

        ballots, voters = core(site.root, "ballots.pydb"), core(site.root, "voters.pydb")
        report.check("pydbase", "ballots and voters that the original's database reads", (1, 3), (ballots.getdbsize(), voters.getdbsize()))
        ballot = payload(ballots, 0)
        report.check("pydbase", "the ballot", ("New roof", "Yes", "No", ""), tuple(ballot[key] for key in ("name", "can1", "can2", "can3")))
        people = {}
        for wanted in VOTERS:
            [by_id] = pyvindex.search_index(voters, voters.hashname, wanted, pyvindex.hash_id)
            people[wanted] = payload(voters, by_id)
            report.check("pyvindex", "a voter is found by ID, with a number for a name", (wanted, "#" + wanted[:13]), (people[wanted]["uuid"], people[wanted]["name"]))
        sound = [pyvhash.BcData(opened.packer.decode_data(opened.get_rec(0)[1])[0]) for opened in (ballots, voters)]
        report.check("pyvhash", "hashes and proofs of both", [True] * 4, [check for one in sound for check in (bool(one.checkhash()), bool(one.checkpow()))])

        node.start("--legacy-throttle=false")
        node.do("legacy", "keygen", "--dir", site.root)
        site.start()
        session = Session(site, first=True)
        Session.must(session.ask("ihost", "add", f"127.0.0.1:{node.port}"))
        session.close()
        replicator.start()
        first, second, third = (people[voter] for voter in VOTERS)
        save(site.root, vote(ballot, first, "Yes"))
        counted = lambda: json.loads(node.do("--format", "json", "election", "list"))["voted"]
        wait_until("the first vote to come", lambda: counted() == 1)
        report.check("pyvreplic", "a vote that pyvvote would make of them counts", 1, counted())
        wait_until("the replicator to be done", replicator.idle)
        save(site.root, vote(ballot, second, "No", ndob="1980/02/29"))
        refused = lambda: json.loads(node.do("--format", "json", "status")).get("not_taken", {"total": 0, "last": []})
        wait_until("the second to be refused", lambda: refused()["total"] == 1)
        report.check("pyvnode", "status says why a vote with a birth date was refused", True, "born" in refused()["last"][0]["why"])
        wait_until("the replicator to be done with it", replicator.idle)
        save(site.root, vote(ballot, third, "No"))
        wait_until("the third vote to come", lambda: counted() == 2)
        report.check("pyvreplic", "the refused one does not keep back the next", 2, counted())
    finally:
        for side in replicator, site, node:
            side.stop()
