// A general meeting from its first form to the signed minutes, on one node and on three: 120 members, 12 motions, an
// amendment and a run-off. The test counts the votes by itself, and compares what the pages and every node say.
import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, before, describe, test } from "node:test";
import { firstUser, login, looked, meter, open, visitor } from "./browser.mjs";
import { crowd } from "./crowd.mjs";
import { expectFailures, expectOutages } from "./failures.mjs";
import { Node, found, until, user } from "./nodes.mjs";
import { freeAddress } from "./ports.mjs";
import { choose, enter, moreOptions, send } from "./voting.mjs";

expectOutages(); // a node is stopped while its pages are open

/** @typedef {import("playwright-core").Page} Page */
/** @typedef {{n: number, name: string, link: string, code: string, phone?: Page}} Member */

const title = "Annual general meeting";
const passphrase = "a plot for every member";
const phone = { viewport: { width: 375, height: 720 } };
const printedCode = /\b[0-9A-Z]{5}(?:[\s-][0-9A-Z]{5}){3}\b/;
const candidates = ["Amira Khalil", "Ben Okafor", "Chloe Martin"];
const motions = [
  ["Build a new greenhouse", "That the society builds a shared greenhouse by the north gate."],
  ["Adopt the accounts", "That last year’s accounts be adopted."],
  ["Limit bonfires", "That bonfires be allowed only in November."],
  ["Change the constitution", "That officers serve for two years."],
  ["Renew the lease", "That the lease of the lower field be renewed."],
  ["Raise the plot rent", "That the rent rises in line with inflation."],
  ["Allow beehives", "That members may keep bees in the orchard."],
  ["Go peat-free", "That the shop stops selling peat."],
  ["Divide vacant plots", "That vacant plots be let in halves."],
  ["Collect rainwater", "That every shed gets a water butt."],
  ["Hold an open day", "That the gardens open to the public in June."],
  ["Appoint the examiner", "That the independent examiner be reappointed."],
];
/** @type {(number: number) => string} */
const motionTitle = (number) => motions[number - 1][0];
// Encrypting 120 votes takes this process several seconds, so most motions are recorded votes.
const secretMotions = [1, 9];
const majorities = { 4: "At least two thirds", 5: "A majority of all members", 8: "A majority of those present" };

let browser;
before(async () => (browser = await open()));
after(() => browser?.close());

const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const follow = (page, name) => page.getByRole("link", { name, exact: true }).click();
const shows = (page, text) => page.getByText(text).locator("visible=true").first().waitFor({ timeout: 60_000 });

const listeners = async () => ["--web-listen", await freeAddress(), "--web-cast-listen", await freeAddress(), "--web-public-listen", await freeAddress()];

/** alone starts one node, and takes its first user to the form of a new meeting. */
async function alone(chair) {
  const home = await mkdtemp(path.join(tmpdir(), "pyvnode-browser-"));
  const node = await new Node(home, "Millbrook Garden Society", "node").start(...(await listeners()));
  const end = () => node.stop().then(() => rm(home, { recursive: true }));
  const logIn = async () => {
    await chair.goto(node.ready.web);
    await chair.getByLabel("Name").fill("sam");
    await chair.getByLabel("Password").fill(passphrase);
    await press(chair, "Log in");
  };
  const begin = async () => {
    await firstUser(chair, node, "sam", passphrase);
    await chair.getByRole("link", { name: "Hold a meeting" }).click();
    await chair.getByLabel("Just us").check();
    await chair.getByLabel("Name of your organisation").fill(node.name);
    await press(chair, "Continue");
  };
  return { home, nodes: [node], begin, logIn, end };
}

/** withPartners does the same with three organisations. */
async function withPartners(chair) {
  const own = await listeners();
  const names = ["Millbrook Garden Society", "Northfield Audit Group", "Wendle County Federation"];
  const network = await found("Wendle County", names, ...own.map((word, i) => (node) => (node.name === names[0] || i % 2 === 0 ? word : "127.0.0.1:0")));
  const sam = await user(network.nodes[0], "sam", "officer");
  const logIn = () => login(chair, network.nodes[0], sam);
  return { ...network, logIn, begin: () => logIn().then(() => follow(chair, "New meeting")) };
}

// The meeting on three nodes takes minutes of processor time, so it is left to "make release-check".
const networks = [["one node", alone]];
if (process.env.MEETING_PARTNERS) networks.push(["three nodes", withPartners]);

for (const [name, setUp] of networks) {
  describe(`a meeting on ${name}`, () => {
    let network, office, chair, used, partner, projector, tablet, borrowed, others, meeting;
    /** @type {Member[]} */
    const members = Array.from({ length: 120 }, (_, n) => ({ n, name: `Member ${String(n).padStart(3, "0")}` }));
    // The first five use their own phones. The last three never come.
    const [holder, careless, sleeper, leaver, latecomer, phoneless, assisted, represented] = members;
    const present = new Set();
    const counts = []; // of each counted item: its ID, and the votes for each label
    const look = (page, picture) => (setUp === alone ? looked(page, `meeting-${picture}`) : undefined);
    const go = (page, tab) => page.goto(new URL(`elections/${meeting}${tab}`, office.ready.web).href);

    before(async () => {
      chair = await visitor(browser);
      used = await meter(chair);
      network = await setUp(chair);
      [office] = network.nodes;
    });
    after(async () => {
      // Pages that stayed open would keep polling ports that another node may get.
      for (const context of browser.contexts()) await context.close();
      await network?.end();
    });

    /** step is a test that builds on the ones before it. If it fails, the others fail at once. */
    let failed;
    const step = (what, run) => test(what, async (t) => {
      assert.ok(!failed, `"${failed}" has failed`);
      // Phones keep polling, and are refused while their member is absent or their pass is out of date.
      expectFailures(/^403 GET \/api\/v1\/(cards|meetings)\//);
      expectFailures(/^422 POST \/api\/v1\/passes$/); // on a slow machine, a page outlives the challenge that came with it
      await run(t).catch(async (error) => {
        failed = what;
        t.diagnostic(await chair.locator("main").innerText());
        throw error;
      });
    });

    /** split answers Yes for the first voters, No for the next, and abstains for the rest. */
    const split = (yes, no) => (member, voters) => {
      const place = (voters.indexOf(member) + counts.length * 7) % voters.length; // so that phones give every answer
      return place < yes ? "Yes" : place < yes + no ? "No" : "Abstain";
    };

    async function castIn(member, label) {
      if (member === represented) await press(holder.phone, "Vote with this card");
      const page = member === represented ? holder.phone : (member.phone ?? borrowed ?? tablet);
      if (page === tablet) await enter(tablet, `${office.ready.web_cast}/en/desk`, member.code);
      if (page === borrowed) await enter(borrowed, member.link).then(() => press(borrowed, "No, I have borrowed it"));
      await page.locator("[data-step=choose]").waitFor({ timeout: 60_000 });
      await choose(page, label);
      await send(page);
    }

    /**
     * everybodyVotes lets the voters answer the open item, and counts their answers.
     * @param {(member: Member, voters: Member[]) => string} answer
     * @param {{voters?: Member[], midway?: () => Promise<void>}} [options] midway runs after half of the crowd has voted
     */
    async function everybodyVotes(answer, { voters = members.filter((member) => present.has(member)), midway } = {}) {
      const item = await others.openItem(meeting);
      const labelOf = (member) => answer(member, voters);
      const inBrowser = voters.filter(({ n }) => n <= phoneless.n);
      const rest = voters.filter(({ n }) => n > phoneless.n && n !== represented.n);
      const half = midway ? rest.splice(0, rest.length >> 1) : [];
      await others.vote(half, item, labelOf);
      await midway?.();
      await Promise.all([others.vote(rest, item, labelOf), ...inBrowser.map(async (member) => {
        await castIn(member, labelOf(member));
        if (member === holder) await castIn(represented, labelOf(represented));
      })]);
      const votes = {};
      for (const member of voters) votes[labelOf(member)] = (votes[labelOf(member)] ?? 0) + 1;
      counts.push({ item, votes });
      await chair.getByRole("status").getByText(`${voters.length} of ${present.size} have voted`).waitFor({ timeout: 60_000 });
      return votes;
    }

    /** close closes the open item, and compares the totals on the chair's page and the projector with the test's. */
    async function close(votes, missing = false) {
      await press(chair, "Close voting and count");
      if (missing) {
        await shows(chair, "This cannot be undone.");
        await press(chair, "Close voting and count");
      }
      for (const page of [chair, projector]) {
        for (const [label, number] of Object.entries(votes)) {
          await page.getByRole("row").filter({ has: page.getByRole("rowheader", { name: label }) }).getByRole("cell", { name: String(number), exact: true }).waitFor({ timeout: 60_000 });
        }
      }
    }

    /** motion holds a prepared motion, which must take the chair two clicks. */
    async function motion(number, yes, no, outcome, options = {}) {
      const clicks = used.clicks;
      const name = options.title ?? motionTitle(number);
      await chair.getByRole("region", { name: "Current item" }).getByRole("heading", { name, exact: true }).waitFor();
      await press(chair, "Open voting");
      const votes = await everybodyVotes(split(yes, no), options);
      await options.beforeClosing?.();
      await close(votes, options.missing);
      if (!options.midway && !options.missing) assert.equal(used.clicks - clicks, 2, `clicks for motion ${number}`);
      await chair.getByRole("listitem").filter({ hasText: `. ${name} ` }).getByText(new RegExp(`is ${outcome.toLowerCase()}\\..* For: ${yes}\\. Against: ${no}\\.`)).waitFor();
    }

    step("the organiser sets up the meeting, its members and its agenda", async () => {
      await network.begin();
      await chair.getByLabel("Title").fill(title);
      await chair.getByLabel("Quorum").fill("40");
      await chair.getByLabel("Proxies per member").fill("1");
      await look(chair, "new");
      await press(chair, "Save and continue");
      await press(chair, "Publish");

      const list = path.join(network.home, "members.csv");
      await writeFile(list, `Name,Number\n${members.map((member) => `${member.name},M-${member.n}`).join("\n")}\n`);
      await chair.getByLabel("Your list of members").setInputFiles(list);
      for (const field of ["#passphrase", "#again"]) await chair.locator(field).fill(passphrase);
      await press(chair, "Check the list");
      await press(chair, "Add 120 members");
      await shows(chair, "120 members can vote.");
      [meeting] = /[0-9a-f]{64}/.exec(chair.url());
      await look(chair, "tasks");

      await follow(chair, "Add an item");
      for (let number = 1; number <= 12; number++) {
        await chair.getByLabel("Title", { exact: true }).fill(motionTitle(number));
        await chair.getByLabel("Wording of the motion").fill(motions[number - 1][1]);
        if (majorities[number]) await chair.getByLabel(majorities[number]).check();
        if (!secretMotions.includes(number)) await chair.getByLabel("Everyone who can read the result: a recorded vote").check();
        if (number === 5) await look(chair, "item");
        await press(chair, "Add, and write another");
        await shows(chair, `The agenda has ${number} item`);
      }
      await chair.getByRole("link", { name: "Election" }).click();
      await chair.getByLabel("Title", { exact: true }).fill("Elect the chair");
      for (const [i, candidate] of candidates.entries()) await chair.getByLabel(`Candidate ${i + 1}`, { exact: true }).fill(candidate);
      await press(chair, "Add to the agenda");
      await press(chair, "Up Elect the chair");
      await shows(chair, "Item 12 · Secret ballot");
      await look(chair, "agenda");

      await follow(chair, "Attendance");
      await follow(chair, represented.name);
      await chair.getByLabel("Appoint a proxy").fill(holder.name);
      await press(chair, "Appoint this proxy");
      await shows(chair, "This cannot be undone.");
      await press(chair, "Appoint this proxy");
      await shows(chair, "Someone else votes for this member");

      const table = await chair.request.post(new URL(`elections/${meeting}/cards/print`, office.ready.web).href, { form: { as: "table" }, headers: { Origin: new URL(chair.url()).origin } });
      const rows = (await table.text()).split("\n");
      for (const member of members) {
        const own = rows.filter((row) => /Member \d{3}/.exec(row)?.[0] === member.name);
        assert.equal(own.length, 1, `cards of ${member.name}`);
        [member.link] = /http:[^\s,"]+#[^\s,"]+/.exec(own[0]);
        [member.code] = printedCode.exec(own[0]);
      }
    });

    if (setUp === withPartners) {
      step("each partner agrees once to hold the keys", async () => {
        for (const node of network.nodes.slice(1).reverse()) {
          await partner?.leave();
          partner = await visitor(browser);
          await login(partner, node, await user(node, "pat", "officer"));
          await follow(partner, "Hold the keys of this meeting");
          await partner.getByRole("heading", { name: "Hold the keys of this meeting" }).waitFor();
          await press(partner, "Hold the keys of this meeting");
        }
        await go(chair, "");
        await shows(chair, "3 of 3 have agreed.");
        await looked(chair, "meeting-tasks-partners");
      });
    }

    step("members check in with their phones, at the tablet, with staff and by proxy", async () => {
      for (const member of members.slice(0, 5)) member.phone = await visitor(browser, phone);
      await enter(holder.phone, holder.link);
      await look(holder.phone, "own-phone");
      await press(holder.phone, "Yes, it is mine");
      await shows(holder.phone, "Check-in has not started yet");

      await go(chair, "");
      await follow(chair, "Start check-in");
      await press(chair, "Start check-in");
      projector = await visitor(browser, { viewport: { width: 1280, height: 720 } });
      await projector.goto(await chair.getByRole("link", { name: "Projector view" }).getAttribute("href"));

      for (const member of [careless, sleeper, leaver]) {
        await enter(member.phone, member.link);
        await press(member.phone, "Yes, it is mine");
      }
      await shows(careless.phone, "You are not checked in");
      await look(careless.phone, "check-in");
      await Promise.all([holder, careless, sleeper, leaver].map(async (member) => {
        await press(member.phone, "I am here");
        await shows(member.phone, "You are checked in");
      }));
      await moreOptions(holder.phone, "Add a proxy’s card");
      await holder.phone.getByLabel("Code on the other card").fill(represented.code);
      await press(holder.phone, "Add this card");
      await shows(holder.phone, "Proxy card, ending in");
      await holder.phone.reload(); // the member's own phone keeps both cards
      await shows(holder.phone, "Proxy card, ending in");
      await look(holder.phone, "waiting");

      await press(chair, "Open voting");
      await shows(chair, "There is no quorum: 5 present, 40 needed.");
      await follow(chair, "Cancel");

      tablet = await visitor(browser, { viewport: { width: 768, height: 1024 } });
      await enter(tablet, `${office.ready.web_cast}/en/desk`, phoneless.code);
      await press(tablet, "I am here");
      await shows(tablet, "You are checked in");

      await follow(chair, "Check a member in or out");
      await chair.getByRole("searchbox", { name: /member/i }).fill(assisted.name);
      await chair.keyboard.press("Enter");
      await press(chair, `Check in ${assisted.name}`);
      await shows(chair, `${assisted.name} is checked in.`);

      others = await crowd(network.home, office.ready.web_cast);
      await others.checkIn(members.slice(8, -3));
      for (const member of members.slice(0, -3)) if (member !== latecomer) present.add(member);
      await shows(projector, "Present: 116 of 120 members.");
      await go(chair, "/attendance");
      await look(chair, "attendance");
      await follow(chair, "Chair");
      await look(chair, "ready");
    });

    step("a secret motion takes two clicks, and the tablet keeps no card", async () => {
      await motion(1, 80, 30, "Carried", {
        beforeClosing: async () => {
          for (const [page, picture] of [[chair, "open"], [projector, "projector-open"], [holder.phone, "voted"]]) await look(page, picture);
          assert.equal(await tablet.evaluate(() => sessionStorage.length + localStorage.length), 0);
          assert.equal(await tablet.getByRole("button", { name: "Vote again" }).count(), 0);
        },
      });
      await shows(careless.phone, "The motion is carried.");
      for (const [page, picture] of [[chair, "result"], [projector, "projector-result"], [careless.phone, "phone-result"]]) await look(page, picture);
      for (const [page, picture] of setUp === alone ? [[projector, "projector-arabic"], [holder.phone, "phone-arabic"]] : []) {
        const english = page.url();
        await page.goto(english.replace("/en", "/ar"));
        await page.getByRole("rowheader", { name: "Abstain" }).waitFor();
        await look(page, picture);
        await page.goto(english);
      }
    });

    step("a member arrives while voting is open, and a borrowed phone keeps no card", async () => {
      borrowed = await visitor(browser, phone);
      await motion(2, 40, 70, "Not carried", {
        voters: members.slice(0, -3),
        midway: async () => {
          await shows(chair, "who checked in with staff or at a shared device");
          await enter(latecomer.phone, latecomer.link);
          await press(latecomer.phone, "Yes, it is mine");
          await press(latecomer.phone, "I am here");
          present.add(latecomer);
        },
      });
      assert.equal(await borrowed.evaluate(() => sessionStorage.length + localStorage.length), 0);
      await press(borrowed, "Next voter");
      await shows(borrowed, "Code on your voting card");
      await borrowed.leave();
      borrowed = undefined;
    });

    step("an amendment stops the vote, and changes the motion", async () => {
      await press(chair, "Open voting");
      await choose(leaver.phone, "No");
      await shows(leaver.phone, "Anyone who can read the result can see this vote.");
      await chair.getByText("Someone has moved an amendment").click();
      await chair.getByLabel("How would the motion read").fill("That bonfires be banned.");
      await others.vote(members.slice(8, 20), await others.openItem(meeting), () => "No"); // they count for nothing
      await chair.getByRole("status").getByText("12 of 117").waitFor();
      await press(chair, "Stop and add the amendment");
      await shows(leaver.phone, "Votes cast before then do not count.");
      await look(leaver.phone, "missed");
      await shows(chair, "Item 3a · Amendment");
      await press(chair, "Open voting");
      await close(await everybodyVotes(split(70, 40)));
      await motion(3, 90, 20, "Carried", { title: "Motion 3, as amended", midway: () => shows(leaver.phone, "That bonfires be banned.") });
    });

    step("a lost card is replaced while voting is open", async () => {
      expectFailures(/^403 POST \/api\/v1\/(votes|passes)$/);
      await motion(4, 70, 40, "Not carried", { // less than two thirds
        midway: async () => {
          await choose(careless.phone, "Abstain"); // whoever finds the phone
          await go(chair, "/attendance");
          await follow(chair, careless.name);
          await look(chair, "member");
          await press(chair, "Make a new card");
          await shows(chair, "This cannot be undone.");
          await press(chair, "Make a new card");
          const [sheet] = await Promise.all([chair.waitForEvent("popup"), chair.locator("main .go").click()]);
          const [code] = printedCode.exec(await sheet.locator("body").innerText());
          await sheet.close();
          await go(chair, "/chair");

          const finder = careless.phone;
          careless.phone = await visitor(browser, phone);
          await enter(careless.phone, `${office.ready.web_cast}/en`, code.replace("\n", " "));
          await press(careless.phone, "Yes, it is mine");
          await careless.phone.locator("[data-step=choose]").waitFor();
          await press(finder, "Send my vote");
          await shows(finder, "This card has been replaced");
          await finder.leave();
        },
      });
    });

    step("a phone that was offline for a whole item catches up by itself", async () => {
      expectFailures(/^net::ERR_INTERNET_DISCONNECTED /);
      await sleeper.phone.context().setOffline(true);
      await shows(sleeper.phone, "No connection.");
      await motion(5, 58, 20, "Not carried", { missing: true, voters: [...present].filter((member) => member !== sleeper) }); // not most of 120
      await sleeper.phone.context().setOffline(false);
      await sleeper.phone.getByRole("heading", { name: motionTitle(5) }).waitFor();
    });

    step("a motion's tie is settled by the chair's casting vote", async () => {
      await motion(6, 55, 55, "Not carried");
      await look(chair, "tie-motion");
      await chair.getByLabel("Use the chair’s casting vote").check();
      await chair.getByLabel("Which answer won?").locator("visible=true").selectOption("Yes");
      await chair.getByRole("button", { name: "Review the decision" }).click();
      await press(chair, "Record the decision");
      await shows(chair, "The chair’s casting vote settled the tie. For: 55. Against: 55.");
      await shows(projector, "casting vote");
    });

    step("motions go on, and a member leaves", async () => {
      await motion(7, 100, 3, "Carried");
      await moreOptions(leaver.phone, "Leave the meeting");
      await press(leaver.phone, "I am leaving");
      await shows(leaver.phone, "You are not checked in");
      present.delete(leaver);
      await motion(8, 59, 10, "Carried"); // most of the 116 present, though not of all members
    });

    step("the chair's node is killed during a secret vote, and the meeting resumes", async () => {
      await motion(9, 61, 50, "Carried", {
        midway: async () => {
          await office.stop("SIGKILL");
          await shows(projector, "No connection.");
          await office.start();
          await network.logIn();
          await follow(chair, "Chair the meeting");
        },
      });
    });

    step("with partners, one of them goes offline", async () => {
      await motion(10, 30, 80, "Not carried", { midway: async () => network.nodes[2]?.stop("SIGKILL") });
      await motion(11, 90, 9, "Carried");
    });

    step("a tied election goes to a run-off with one click", async () => {
      await press(chair, "Open voting");
      await close(await everybodyVotes((member, voters) => candidates[Math.floor(voters.indexOf(member) / 50)]));
      await shows(chair, "Tied for the last seat");
      await look(chair, "tie");
      const clicks = used.clicks;
      await press(chair, "Open the run-off");
      await close(await everybodyVotes(({ n }) => candidates[n % 3 === 0 ? 0 : 1]));
      assert.equal(used.clicks - clicks, 2);
      await shows(projector, "Ben Okafor is elected.");
      await motion(12, 110, 0, "Carried");
    });

    step("every node counts what the test counted, and the minutes are signed", async (t) => {
      await press(chair, "End the meeting");
      await shows(chair, "This cannot be undone.");
      await press(chair, "End the meeting");
      await shows(holder.phone, "The meeting has ended");
      assert.equal(await holder.phone.evaluate(() => localStorage.getItem("meeting-cards")), null);

      assert.equal(counts.length, 15);
      for (const node of network.nodes.slice(0, 2)) {
        for (const { item, votes } of counts) {
          const { definition, figures } = await node.json("election", "tally", item);
          const counted = definition.questions[0].options.map(({ label }, i) => [label, figures[0].options[i].votes]);
          assert.deepEqual(Object.fromEntries(counted.filter(([, number]) => number > 0)), votes, `${definition.title} at ${node.name}`);
        }
      }

      for (const page of [chair, partner].filter(Boolean)) {
        await until("the minutes can be signed", async () => {
          await page.goto(new URL(`/elections/${meeting}/count`, page.url()).href);
          return page.getByRole("link", { name: "Sign the minutes" }).isVisible();
        });
        await follow(page, "Sign the minutes");
        await page.getByRole("button", { name: "Sign the minutes" }).waitFor();
        await press(page, "Sign the minutes");
      }
      await until("there is a certificate", () => chair.reload().then(() => chair.getByRole("link", { name: "Save the certificate" }).isVisible()));
      await look(chair, "minutes");
      const [minutes] = await Promise.all([chair.waitForEvent("popup"), press(chair, "Print the minutes")]);
      for (const text of [motionTitle(12), "That bonfires be banned", "Ben Okafor"]) await shows(minutes, text);
      await minutes.close();

      await follow(holder.phone, "See all results");
      await shows(holder.phone, "Ben Okafor is elected.");
      await look(holder.phone, "results");
      await holder.phone.getByRole("link", { name: `Details, and find my vote ${motionTitle(12)}` }).click();
      await follow(holder.phone, "Was my vote counted?");
      await holder.phone.getByLabel("Code on your card").fill(holder.code);
      await holder.phone.keyboard.press("Enter");
      await shows(holder.phone, "A vote with this card or slip counts."); // the public pages have another address here
      await chair.goto(new URL("votes", office.ready.web).href);
      assert.equal(await chair.locator("main li").count(), 1, "items are not listed as votes");
      t.diagnostic(`the chair clicked ${used.clicks} times in all`);
    });
  });
}
