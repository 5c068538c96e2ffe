//! Raft in one file: it keeps the same map of keys and values on several nodes. Change it, then build and test it:
//!
//!     rustc -O my-raft.rs
//!     dingo-sandbox raft test --exec ./my-raft
//!
//! The program calls one method for each input: new, timer, message or request. The method answers through
//! `self.node`: send, save, set_timer, stop_timer, reply, refuse. Messages can get lost, come late or arrive twice. The
//! power can fail between any two of these calls, and then only what was saved remains.
//! Sections are those of the Raft paper, "In Search of an Understandable Consensus Algorithm".
//!
//! The same inputs must give the same outputs: use no clock and no threads, and do not loop over a `HashMap`.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::io::{self, Write};
use std::panic::Location;
#[allow(unused_imports)]
use std::{eprint as print, eprintln as println}; // So you can print: standard output is for the answers.

#[derive(Clone, Copy, Debug, PartialEq)]
enum Role {
    Follower,
    Candidate,
    Leader,
}

#[derive(Clone, Debug)]
struct Entry {
    term: usize,
    command: Command,
}

struct Raft {
    node: Node,                // node.name is this node, node.peers are the others
    term: usize,               // grows with each election
    voted_for: Option<String>, // who got its vote in this term
    log: Vec<Entry>,           // entry 1 is log[0]
    role: Role,
    leader: Option<String>,
    votes: BTreeSet<String>,              // of a candidate: who has voted for it
    next_index: BTreeMap<String, usize>,  // of a leader: the entry that each peer gets next
    match_index: BTreeMap<String, usize>, // of a leader: the last entry that each peer has confirmed
    commit_index: usize,                  // entries up to here will never change
    applied: usize,                       // entries up to here have changed `data`
    data: BTreeMap<String, String>,
    waiting: BTreeSet<usize>, // ids of the requests that this node must answer
}

impl Raft {
    /// Called at each start, also after a power cut.
    fn new(node: Node, saved: &Json) -> Raft {
        let mut raft = Raft {
            node,
            term: saved.optional("term").unwrap_or(0),
            voted_for: saved.optional("votedFor"),
            log: saved.optional("log").unwrap_or_default(),
            role: Role::Follower,
            leader: None,
            votes: BTreeSet::new(),
            next_index: BTreeMap::new(),
            match_index: BTreeMap::new(),
            commit_index: 0,
            applied: 0,
            data: BTreeMap::new(),
            waiting: BTreeSet::new(),
        };
        raft.wait_for_leader();
        raft
    }

    fn timer(&mut self, name: &str) {
        match name {
            "election" => self.campaign(),
            "heartbeat" => self.send_to_all(),
            _ => {}
        }
    }

    fn message(&mut self, from: &str, message: &Json) {
        let term = message.get("term");
        self.check_term(term);
        match message.get::<String>("type").as_str() {
            "ask-vote" => self.ask_vote(from, term, message.get("lastIndex"), message.get("lastTerm")),
            "vote" => self.vote(from, term, message.get("granted")),
            "entries" => self.entries(from, term, message),
            "entries-answer" => self.entries_answer(from, term, message.get("ok"), message.optional("index")),
            _ => {}
        }
    }

    /// A client wants to get, put or append. Even a get goes through the log: this node may no longer be the leader.
    fn request(&mut self, command: Command) {
        let id = command.id;
        if self.role != Role::Leader {
            return self.node.refuse(id, self.leader.as_deref());
        }
        self.log.push(Entry { term: self.term, command });
        self.save();
        self.waiting.insert(id);
        self.send_to_all();
    }

    /// The program checks and draws this state.
    fn show(&self) -> Json {
        object()
            .with("role", format!("{:?}", self.role).to_lowercase())
            .with("term", self.term)
            .with("votedFor", &self.voted_for)
            .with("log", &self.log[..])
            .with("commitIndex", self.commit_index)
    }

    // ---- Elections (section 5.2)

    /// The time is random, so that nodes rarely campaign at the same moment.
    fn wait_for_leader(&mut self) {
        self.node.set_timer("election", 150, 300);
    }

    /// It has not heard from a leader for too long.
    fn campaign(&mut self) {
        self.term += 1;
        self.role = Role::Candidate;
        self.leader = None;
        self.voted_for = Some(self.node.name.clone());
        self.votes = BTreeSet::from([self.node.name.clone()]);
        self.save();
        let last_index = self.log.len();
        let message = self.header("ask-vote").with("lastIndex", last_index).with("lastTerm", self.term_at(last_index));
        for peer in self.node.peers.clone() {
            self.node.send(&peer, message.clone());
        }
        self.wait_for_leader();
    }

    /// Called first for each message, with the term of its sender.
    fn check_term(&mut self, term: usize) {
        if term <= self.term {
            return;
        }
        self.term = term;
        self.voted_for = None;
        self.save();
        self.follow(None);
    }

    /// A candidate asks for this node's vote.
    fn ask_vote(&mut self, from: &str, term: usize, last_index: usize, last_term: usize) {
        let free = self.voted_for.is_none() || self.voted_for.as_deref() == Some(from);
        let granted = term == self.term && free && self.is_up_to_date(last_index, last_term);
        if granted {
            self.voted_for = Some(from.into());
            self.save();
        }
        self.node.send(from, self.header("vote").with("granted", granted));
        if granted {
            self.wait_for_leader();
        }
    }

    /// Whether a candidate's log, which ends with this index and term, is at least as new as this node's (5.4.1).
    fn is_up_to_date(&self, last_index: usize, last_term: usize) -> bool {
        let own_term = self.log.last().map_or(0, |entry| entry.term);
        last_term > own_term || (last_term == own_term && last_index >= self.log.len())
    }

    /// The answer to "ask-vote" arrives.
    fn vote(&mut self, from: &str, term: usize, granted: bool) {
        if self.role != Role::Candidate || term != self.term || !granted {
            return;
        }
        self.votes.insert(from.into());
        if self.is_majority(self.votes.len()) {
            self.lead();
        }
    }

    fn lead(&mut self) {
        self.role = Role::Leader;
        self.leader = Some(self.node.name.clone());
        for peer in &self.node.peers {
            self.next_index.insert(peer.clone(), self.log.len() + 1);
            self.match_index.insert(peer.clone(), 0);
        }
        self.node.stop_timer("election");
        self.send_to_all();
    }

    /// `leader` is None if it is not known yet.
    fn follow(&mut self, leader: Option<&str>) {
        if self.role == Role::Leader {
            self.node.stop_timer("heartbeat");
            self.wait_for_leader();
        }
        self.role = Role::Follower;
        self.leader = leader.map(String::from);
    }

    // ---- Copying the log (section 5.3)

    /// Also without new entries: that keeps the others from campaigning.
    fn send_to_all(&mut self) {
        for peer in self.node.peers.clone() {
            self.send_entries(&peer);
        }
        self.node.set_timer("heartbeat", 50, 50);
    }

    fn send_entries(&mut self, peer: &str) {
        let prev_index = self.next_index[peer] - 1;
        let message = self
            .header("entries")
            .with("prevIndex", prev_index)
            .with("prevTerm", self.term_at(prev_index))
            .with("entries", &self.log[prev_index..])
            .with("commitIndex", self.commit_index);
        self.node.send(peer, message);
    }

    /// A leader sends the entries that follow entry `prevIndex` in its log.
    fn entries(&mut self, from: &str, term: usize, message: &Json) {
        if term < self.term {
            return self.node.send(from, self.header("entries-answer").with("ok", false));
        }
        self.follow(Some(from));
        self.wait_for_leader();
        let prev_index: usize = message.get("prevIndex");
        let entries: Vec<Entry> = message.get("entries");
        let ok = self.add_entries(prev_index, message.get("prevTerm"), &entries);
        let index = if ok { prev_index + entries.len() } else { prev_index };
        if ok && !entries.is_empty() {
            self.save();
        }
        self.node.send(from, self.header("entries-answer").with("ok", ok).with("index", index));
        if ok {
            // Entries after `index` may differ from the leader's.
            self.commit(index.min(message.get("commitIndex")));
        }
    }

    /// Puts the leader's entries into the log, after entry `prev_index`. Returns false if they do not fit there.
    fn add_entries(&mut self, prev_index: usize, prev_term: usize, entries: &[Entry]) -> bool {
        if self.term_at(prev_index) != Some(prev_term) {
            return false;
        }
        for (index, entry) in (prev_index + 1..).zip(entries) {
            if self.term_at(index) != Some(entry.term) {
                self.log.truncate(index - 1);
                self.log.push(entry.clone());
            }
        }
        true
    }

    /// If `ok`, the follower has the leader's entries up to `index`. Otherwise it lacks entry `index`, or has another
    /// one. There is no index if the entries came from an earlier term.
    fn entries_answer(&mut self, from: &str, term: usize, ok: bool, index: Option<usize>) {
        if self.role != Role::Leader || term != self.term {
            return;
        }
        let Some(index) = index else { return };
        if ok {
            let match_index = self.match_index[from].max(index);
            self.match_index.insert(from.into(), match_index);
            self.next_index.insert(from.into(), match_index + 1);
            self.commit_saved();
        } else if index == self.next_index[from] - 1 {
            self.next_index.insert(from.into(), index);
            self.send_entries(from);
        }
    }

    // ---- Committing (sections 5.3 and 5.4.2)

    fn commit_saved(&mut self) {
        for index in (self.commit_index + 1..=self.log.len()).rev() {
            if self.may_commit(index) {
                return self.commit(index);
            }
        }
    }

    /// Whether the leader may commit this entry, and with it all before it.
    fn may_commit(&self, index: usize) -> bool {
        self.term_at(index) == Some(self.term) && self.is_on_majority(index)
    }

    /// Whether the leader knows that a majority has saved this entry of its log.
    fn is_on_majority(&self, index: usize) -> bool {
        let others = self.node.peers.iter().filter(|&peer| self.match_index[peer] >= index);
        self.is_majority(others.count() + 1)
    }

    fn commit(&mut self, index: usize) {
        self.commit_index = self.commit_index.max(index);
        while self.applied < self.commit_index {
            let Command { id, op, key, value } = self.log[self.applied].command.clone();
            self.applied += 1;
            let text = self.data.entry(key).or_default();
            let before = text.clone();
            match (op.as_str(), value) {
                ("put", Some(value)) => *text = value,
                ("append", Some(value)) => text.push_str(&value),
                _ => {}
            }
            if self.waiting.remove(&id) {
                self.node.reply(id, &before);
            }
        }
    }

    // ---- Helpers

    #[track_caller] // The line that calls this method says more than the one in it.
    fn save(&mut self) {
        self.node.save(object().with("term", self.term).with("votedFor", &self.voted_for).with("log", &self.log[..]));
    }

    /// The beginning of each message.
    fn header(&self, kind: &str) -> Json {
        object().with("type", kind).with("term", self.term)
    }

    /// 0 for index 0, which comes before the first entry. None after the last entry.
    fn term_at(&self, index: usize) -> Option<usize> {
        match index {
            0 => Some(0),
            _ => self.log.get(index - 1).map(|entry| entry.term),
        }
    }

    /// Whether `count` nodes are more than half of all.
    fn is_majority(&self, count: usize) -> bool {
        2 * count > self.node.peers.len() + 1
    }
}

impl ToJson for Entry {
    fn to_json(&self) -> Json {
        object().with("term", self.term).with("command", &self.command)
    }
}

impl FromJson for Entry {
    fn from_json(json: &Json) -> Option<Entry> {
        Some(Entry { term: json.optional("term")?, command: json.optional("command")? })
    }
}

// ---- The connection to the program: a line of JSON for each input, and one for its answer. You need not change it.

/// A client's request.
#[derive(Clone, Debug)]
struct Command {
    id: usize,
    op: String, // "get", "put" or "append"
    key: String,
    value: Option<String>,
}

/// Collects the outputs of one node.
struct Node {
    name: String,
    peers: Vec<String>,
    outputs: Vec<Json>,
}

impl Node {
    #[track_caller]
    fn send(&mut self, to: &str, message: Json) {
        self.add("send", object().with("to", to).with("message", message));
    }

    #[track_caller]
    fn save(&mut self, values: Json) {
        self.add("save", object().with("values", values));
    }

    #[track_caller]
    fn set_timer(&mut self, name: &str, least_ms: usize, most_ms: usize) {
        self.add("setTimer", object().with("name", name).with("ms", &[least_ms, most_ms][..]));
    }

    #[track_caller]
    fn stop_timer(&mut self, name: &str) {
        self.add("stopTimer", object().with("name", name));
    }

    #[track_caller]
    fn reply(&mut self, id: usize, value: &str) {
        self.add("reply", object().with("id", id).with("value", value));
    }

    #[track_caller]
    fn refuse(&mut self, id: usize, leader: Option<&str>) {
        self.add("refuse", object().with("id", id).with("leader", leader));
    }

    #[track_caller]
    fn add(&mut self, kind: &str, output: Json) {
        let caller = Location::caller();
        let file = caller.file().rsplit(['/', '\\']).next().unwrap_or_default();
        self.outputs.push(output.with("type", kind).with("at", format!("{}:{}", file, caller.line())));
    }
}

fn main() -> io::Result<()> {
    let mut rafts = BTreeMap::new();
    for line in io::stdin().lines() {
        let input = Json::parse(&mut line?.as_str()).expect("The input is not JSON");
        let (name, kind): (String, String) = (input.get("node"), input.get("type"));
        if kind == "start" {
            let node = Node { name: name.clone(), peers: input.get("peers"), outputs: Vec::new() };
            rafts.insert(name.clone(), Raft::new(node, &input.get("saved")));
        }
        let raft = rafts.get_mut(&name).expect("The node has not started");
        match kind.as_str() {
            "timer" => raft.timer(&input.get::<String>("name")),
            "message" => raft.message(&input.get::<String>("from"), &input.get("message")),
            "request" => raft.request(input.get("command")),
            _ => {}
        }
        let answer = object().with("outputs", &raft.node.outputs[..]).with("show", raft.show());
        raft.node.outputs.clear();
        io::stdout().write_all(format!("{}\n", answer).as_bytes())?;
    }
    Ok(())
}

// ---- JSON, which the standard library lacks. In a project with Cargo, use serde_json instead.

#[derive(Clone, Debug)]
enum Json {
    Null,
    Bool(bool),
    Number(f64),
    Text(String),
    List(Vec<Json>),
    Object(Vec<(String, Json)>),
}

fn object() -> Json {
    Json::Object(Vec::new())
}

impl Json {
    /// Adds a field to an object.
    fn with(mut self, name: &str, value: impl ToJson) -> Json {
        if let Json::Object(fields) = &mut self {
            fields.push((name.into(), value.to_json()));
        }
        self
    }

    /// None if the field is missing, null or of another type.
    fn optional<T: FromJson>(&self, name: &str) -> Option<T> {
        let Json::Object(fields) = self else { return None };
        T::from_json(&fields.iter().find(|field| field.0 == name)?.1)
    }

    #[track_caller]
    fn get<T: FromJson>(&self, name: &str) -> T {
        let Some(value) = self.optional(name) else { panic!("There is no valid {} in {}", name, self) };
        value
    }

    /// Takes one value from the beginning of `rest`. The program writes no spaces between values.
    fn parse(rest: &mut &str) -> Option<Json> {
        if take(rest, '"') {
            let mut text = String::new();
            while !take(rest, '"') {
                let is_escaped = take(rest, '\\');
                let letter = rest.chars().next()?;
                take(rest, letter);
                text.push(match letter {
                    'b' if is_escaped => '\u{8}',
                    'f' if is_escaped => '\u{c}',
                    'n' if is_escaped => '\n',
                    'r' if is_escaped => '\r',
                    't' if is_escaped => '\t',
                    'u' if is_escaped => {
                        let code = u32::from_str_radix(rest.get(..4)?, 16).ok()?;
                        *rest = &rest[4..];
                        char::from_u32(code)?
                    }
                    _ => letter,
                });
            }
            Some(Json::Text(text))
        } else if take(rest, '[') {
            let mut items = Vec::new();
            while !take(rest, ']') {
                items.push(Json::parse(rest)?);
                take(rest, ',');
            }
            Some(Json::List(items))
        } else if take(rest, '{') {
            let mut fields = Vec::new();
            while !take(rest, '}') {
                let Json::Text(name) = Json::parse(rest)? else { return None };
                take(rest, ':');
                fields.push((name, Json::parse(rest)?));
                take(rest, ',');
            }
            Some(Json::Object(fields))
        } else {
            let (word, after) = rest.split_at(rest.find([',', ']', '}'])?);
            *rest = after;
            match word {
                "null" => Some(Json::Null),
                "true" | "false" => Some(Json::Bool(word == "true")),
                _ => word.parse().ok().map(Json::Number),
            }
        }
    }
}

/// Removes this letter if `rest` begins with it.
fn take(rest: &mut &str, letter: char) -> bool {
    rest.strip_prefix(letter).map(|after| *rest = after).is_some()
}

impl fmt::Display for Json {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        let comma = |place| if place > 0 { "," } else { "" };
        match self {
            Json::Null => write!(out, "null"),
            Json::Bool(value) => write!(out, "{}", value),
            Json::Number(value) => write!(out, "{}", value),
            Json::Text(text) => write_text(out, text),
            Json::List(items) => {
                write!(out, "[")?;
                for (place, item) in items.iter().enumerate() {
                    write!(out, "{}{}", comma(place), item)?;
                }
                write!(out, "]")
            }
            Json::Object(fields) => {
                write!(out, "{{")?;
                for (place, (name, value)) in fields.iter().enumerate() {
                    out.write_str(comma(place))?;
                    write_text(out, name)?;
                    write!(out, ":{}", value)?;
                }
                write!(out, "}}")
            }
        }
    }
}

fn write_text(out: &mut fmt::Formatter, text: &str) -> fmt::Result {
    write!(out, "\"")?;
    for letter in text.chars() {
        match letter {
            '"' | '\\' | '\0'..='\u{1f}' => write!(out, "\\u{:04x}", letter as u32)?,
            _ => fmt::Write::write_char(out, letter)?,
        }
    }
    write!(out, "\"")
}

trait ToJson {
    fn to_json(&self) -> Json;
}

trait FromJson: Sized {
    fn from_json(json: &Json) -> Option<Self>;
}

/// Implements both traits for a type that is one case of `Json`.
macro_rules! json_case {
    ($type:ty, $case:ident, $value:ident => $to:expr, $from:expr) => {
        impl ToJson for $type {
            fn to_json(&self) -> Json {
                let $value = self;
                Json::$case($to)
            }
        }
        impl FromJson for $type {
            fn from_json(json: &Json) -> Option<$type> {
                let Json::$case($value) = json else { return None };
                Some($from)
            }
        }
    };
}

json_case!(bool, Bool, value => *value, *value);
json_case!(usize, Number, value => *value as f64, *value as usize);
json_case!(String, Text, value => value.clone(), value.clone());

impl ToJson for str {
    fn to_json(&self) -> Json {
        Json::Text(self.into())
    }
}

impl<T: ToJson + ?Sized> ToJson for &T {
    fn to_json(&self) -> Json {
        T::to_json(self)
    }
}

impl<T: ToJson> ToJson for Option<T> {
    fn to_json(&self) -> Json {
        self.as_ref().map_or(Json::Null, T::to_json)
    }
}

impl<T: ToJson> ToJson for [T] {
    fn to_json(&self) -> Json {
        Json::List(self.iter().map(T::to_json).collect())
    }
}

impl<T: FromJson> FromJson for Vec<T> {
    fn from_json(json: &Json) -> Option<Vec<T>> {
        let Json::List(items) = json else { return None };
        items.iter().map(T::from_json).collect()
    }
}

impl ToJson for Json {
    fn to_json(&self) -> Json {
        self.clone()
    }
}

impl FromJson for Json {
    fn from_json(json: &Json) -> Option<Json> {
        Some(json.clone())
    }
}

impl ToJson for Command {
    fn to_json(&self) -> Json {
        let json = object().with("id", self.id).with("op", &self.op).with("key", &self.key);
        self.value.iter().fold(json, |json, value| json.with("value", value))
    }
}

impl FromJson for Command {
    fn from_json(json: &Json) -> Option<Command> {
        let (id, op, key) = (json.optional("id")?, json.optional("op")?, json.optional("key")?);
        Some(Command { id, op, key, value: json.optional("value") })
    }
}
