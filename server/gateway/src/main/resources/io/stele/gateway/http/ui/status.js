// The Status view: polls /ui/data and renders it.

import {Charts, STAGE_COLORS} from './charts.js';
import {badge, byId, describe, element, fill, muted, table as grid} from './dom.js';
import {age, bytes, clock, count, duration} from './format.js';
import {keepCurrent} from './live.js';
import {request, withTimeout} from './request.js';
import {asUser, connection} from './session.js';

const POLL_MS = 1000;
const TOP_ROWS = 5;
const BACKUP_LAG_MS_MAX = 10_000;
const NO_LEADER = '0';
const ALARM_ADVICE = {
  NOSPACE: 'writes are refused. Free space or compact, then run "stelectl alarm disarm".',
  CORRUPT: 'its data failed a consistency check. See its log.',
};

let charts = null;
let updatedMs = null;

const table = (headings, rows) => rows.length === 0 ? muted('None since this member started.') : grid(headings, rows);

const memberName = (data, id) => id === NO_LEADER ? 'none' : data.members.find(member => member.id === id)?.name || id;
const newestFirst = events => [...events].sort((a, b) => a.ageMs - b.ageMs);
const parseAlarm = error => /memberID:(\d+)\s+alarm:(\w+)/.exec(error);

export function showHealth(kind, label, problems) {
  byId('health').className = `badge ${kind}`;
  fill('health', label);
  fill('problems', ...problems.map(text => element('p', {className: kind}, text)));
  if (label) document.title = `${label} · Stele`;
}

function explain(data, error) {
  const alarm = parseAlarm(error);
  if (alarm) {
    const member = alarm[1] === '0' ? 'the cluster' : memberName(data, BigInt(alarm[1]).toString(16));
    return `${alarm[2]} alarm on ${member}: ${ALARM_ADVICE[alarm[2]]}`;
  }
  return error === 'etcdserver: no leader'
    ? 'This member has no leader. Writes and linearizable reads fail until a majority of members elects one.'
    : error;
}

function backupProblems({backup}) {
  if (backup?.problem) return [`The backup is failing: ${backup.problem}.`];
  return backup?.lagMs > BACKUP_LAG_MS_MAX ? [`The backup is ${age(backup.lagMs)} behind.`] : [];
}

function backupTile({backup}) {
  if (!backup) return ['Off', 'see --backup-dir'];
  const state = backup.lagMs > BACKUP_LAG_MS_MAX ? `${age(backup.lagMs)} behind` : 'Up to date';
  const detail = backup.revision ? `to revision ${count(backup.revision)}` : 'no snapshot yet';
  return [backup.problem ? 'Failing' : backup.revision ? state : 'Starting', detail];
}

function renderHealth(data) {
  const unreachable = data.members.filter(member => !member.active && member.id !== data.memberId);
  const problems = [
    ...data.errors.map(error => explain(data, error)),
    ...unreachable.map(member => `${member.name || member.id} is unreachable from this member.`),
    ...backupProblems(data),
  ];
  if (data.leaderId === NO_LEADER) showHealth('bad', 'No leader', problems);
  else if (data.errors.length > 0) showHealth('bad', 'Unhealthy', problems);
  else if (problems.length > 0) showHealth('warn', 'Degraded', problems);
  else showHealth('good', 'Healthy', problems);
}

function renderTiles(data) {
  const {metrics} = data;
  const tile = (title, value, detail) =>
    element('div', {className: 'card'}, muted(title), element('strong', {}, value), muted(detail));
  const alarms = data.errors.map(parseAlarm).filter(Boolean).map(alarm => alarm[2]);
  fill('tiles',
    tile('Leader', memberName(data, data.leaderId), `term ${count(data.term)}`),
    tile('Alarms', count(alarms.length), [...new Set(alarms)].join(', ') || 'none raised'),
    tile('Keys', count(metrics.etcd_debugging_mvcc_keys_total), `revision ${count(data.revision)}`),
    tile('Watches', count(metrics.etcd_debugging_mvcc_watcher_total), `${count(metrics.stele_leases)} leases`),
    tile('Database in use', bytes(metrics.etcd_mvcc_db_total_size_in_use_in_bytes),
      `quota ${bytes(metrics.etcd_server_quota_backend_bytes)}`),
    tile('Disk free', bytes(metrics.stele_disk_free_bytes),
      `page file ${bytes(metrics.etcd_mvcc_db_total_size_in_bytes)}`),
    tile('Backup', ...backupTile(data)),
    tile('Resident memory', bytes(metrics.process_resident_memory_bytes),
      `heap ${bytes(metrics.stele_heap_used_bytes)}`));
}

function statusLink(member) {
  const url = member.clientUrls?.find(candidate => /^https?:\/\//.test(candidate));
  return url ? element('a', {href: `${url}/ui`, rel: 'noreferrer'}, url) : member.clientUrls?.[0] ?? '–';
}

function memberRow(data, member) {
  const state = member.active ? badge('good', 'connected') : badge('bad', 'unreachable');
  const follows = member.learner ? 'learner' : 'follower';
  const role = member.replica ? 'replica' : follows;
  return [
    member.name || muted('not started'),
    element('code', {}, member.id),
    member.id === data.leaderId ? badge('leader', 'leader') : role,
    member.id === data.memberId ? muted('this member') : state,
    // A leader knows nothing about a member's log until that member has replied in this term.
    member.lag > 0 && member.matchIndex === 0 ? muted('unknown') : count(member.lag < 0 ? null : member.lag),
    member.release || '–',
    member.featureLevel || '–',
    statusLink(member),
  ];
}

function renderMembers(data) {
  const hint = data.leaderId === data.memberId ? '' : " · replication lag is shown on the leader's page";
  fill('members-note', `commit index ${count(data.commitIndex)} · applied ${count(data.appliedIndex)}${hint}`);
  fill('members', table(
    ['Name', 'ID', 'Role', 'Connection', 'Lag (entries)', 'Release', 'Feature level', 'Client URL'],
    [...data.members].sort((a, b) => a.name.localeCompare(b.name)).map(member => memberRow(data, member))));
}

function renderSnapshots(data) {
  byId('snapshots-card').hidden = data.snapshots.length === 0;
  fill('snapshots', table(['Transfer', 'Progress', 'Rate', 'Running for'], data.snapshots.map(snapshot => [
    `${snapshot.outgoing ? 'to' : 'from'} ${snapshot.peer}`,
    bytes(snapshot.bytes) + (snapshot.outgoing ? ` of at most ${bytes(snapshot.bytesMax)}` : ''),
    `${bytes(snapshot.bytesPerSecond)}/s${snapshot.throttled ? ', slowed down to protect writes' : ''}`,
    age(snapshot.ageMs),
  ])));
}

function stageBar(stages) {
  const parts = Object.entries(stages);
  const label = ([name, ns]) => `${name} ${duration(ns)}`;
  const bar = element('span', {className: 'stages'}, ...parts.map(([name, ns]) => {
    const part = element('span', {});
    Object.assign(part.style, {flexGrow: ns, background: STAGE_COLORS[name] ?? 'gray'});
    return part;
  }));
  const longest = [...parts].sort((a, b) => b[1] - a[1]).slice(0, 1);
  return element('span', {title: parts.map(label).join('\n')}, bar, ...longest.map(label));
}

function renderEvents(data) {
  fill('leader-changes', table(['When', 'Term', 'Leader', 'Cause'], newestFirst(data.leaderChanges).map(change =>
    [`${age(change.ageMs)} ago`, count(change.term), change.leader, change.cause])));
  fill('slow-requests', table(
    ['When', 'Operation', 'Key range', 'Size', 'Client', 'Total', 'Longest stage', 'Outcome'],
    newestFirst(data.slowRequests).map(request => [
      `${age(request.ageMs)} ago`,
      request.operation,
      request.range == null
        ? muted('hidden on the metrics listener')
        : element('code', {className: 'key', title: request.range}, request.range),
      bytes(request.bytes),
      request.client ?? '–',
      duration(request.totalNs),
      stageBar(request.stages),
      request.outcome,
    ])));
}

function renderTop({top}) {
  if (!top) {
    fill('top', muted('Hidden on the metrics listener.'));
    return;
  }
  const order = byId('top-order').value;
  const perSecond = total => total * 1e9 / top.windowNs;
  const rows = Object.entries({User: top.users, Address: top.addresses, 'Key prefix': top.prefixes})
    .flatMap(([kind, all]) => [...all].sort((a, b) => b[order] - a[order]).slice(0, TOP_ROWS).map(row => [
      kind,
      element('code', {className: 'key', title: row.name}, row.name),
      count(perSecond(row.requests)),
      bytes(perSecond(row.bytes)),
      `${count(100 * row.nodeNs / top.windowNs)} %`,
    ]));
  const headings = ['Kind', 'Name', 'Requests/s', 'Bytes/s', 'Node time'];
  fill('top', rows.length === 0 ? muted('No recent requests.') : table(headings, rows));
}

function render(data) {
  Object.assign(byId('dashboard'), {hidden: false, className: ''});
  fill('identity', `member ${memberName(data, data.memberId)} · cluster ${data.clusterId} · up ${age(data.uptimeMs)}`);
  renderHealth(data);
  renderTiles(data);
  renderMembers(data);
  renderSnapshots(data);
  renderTop(data);
  renderEvents(data);
  charts ??= new Charts(byId('throughput'), byId('latency'), byId('quantile'));
  charts.add(data);
  updatedMs = Date.now();
}

function showDenied() {
  byId('dashboard').hidden = true;
  if (location.hash === '' && connection.servesKeys) location.replace('#keys');
  else showHealth('warn', '', ["The cluster's status needs a user with the root role."]);
}

function showFailure(error) {
  const shown = updatedMs ? ` The data below is from ${clock(updatedMs)}.` : '';
  showHealth('bad', 'Unavailable', [`Cannot get this member's status (${describe(error)}); retrying.${shown}`]);
  byId('dashboard').className = 'stale';
  charts?.add(null);
}

export class StatusView {
  constructor(route, signal) {
    charts?.add(null);
    keepCurrent(signal, {
      load: () => asUser(async headers => (await request('/ui/data', {headers, signal: withTimeout(signal)})).json()),
      show: render,
      fail: error => error.isDenied ? showDenied() : showFailure(error),
      onSilence: showFailure,
      intervalMs: POLL_MS,
    });
  }
}
