// The names of the fields in what kube-apiserver stores. A schema maps a field's number to its name, its wire type
// and, for a message, its own schema. `brief` writes a field in its usual form as one word, or returns nothing.

import {DELIMITED, VARINT, fieldAt, pairOf, unsigned} from './protobuf.js';

/** Precedes the envelope, a runtime.Unknown. */
export const MAGIC = 'k8s\0';

const SECONDS_MAX = Date.UTC(10000) / 1000;

function briefTime({content}) {
  const [seconds, nanos] = pairOf(content, VARINT)?.map(unsigned) ?? [];
  return nanos === 0n && seconds < SECONDS_MAX && new Date(Number(seconds) * 1000).toISOString().replace('.000', '');
}

const string = name => ({name, wire: DELIMITED});
const integer = name => ({name, wire: VARINT});
const flag = name => ({...integer(name), brief: field => ['false', 'true'][unsigned(field)]});
const message = (name, schema = {}) => ({name, wire: DELIMITED, schema});
const map = name => ({...message(name, {1: string('key'), 2: string('value')}), isMap: true});
const time = name => ({...message(name, {1: integer('seconds'), 2: integer('nanos')}), brief: briefTime});

const METADATA = message('metadata', {
  1: string('name'),
  2: string('generateName'),
  3: string('namespace'),
  4: string('selfLink'),
  5: string('uid'),
  6: string('resourceVersion'),
  7: integer('generation'),
  8: time('creationTimestamp'),
  9: time('deletionTimestamp'),
  10: integer('deletionGracePeriodSeconds'),
  11: map('labels'),
  12: map('annotations'),
  13: message('ownerReferences', {
    1: string('kind'),
    3: string('name'),
    4: string('uid'),
    5: string('apiVersion'),
    6: flag('controller'),
    7: flag('blockOwnerDeletion'),
  }),
  14: string('finalizers'),
  17: message('managedFields', {
    1: string('manager'),
    2: string('operation'),
    3: string('apiVersion'),
    4: time('time'),
    6: string('fieldsType'),
    7: message('fieldsV1', {1: string('raw')}),
    8: string('subresource'),
  }),
});

const KINDS_WITH_SPEC = [
  'CronJob', 'DaemonSet', 'Deployment', 'HorizontalPodAutoscaler', 'Ingress', 'Job', 'Lease', 'Namespace', 'Node',
  'PersistentVolume', 'PersistentVolumeClaim', 'Pod', 'PodDisruptionBudget', 'ReplicaSet', 'Service', 'StatefulSet',
];

/** What follows the metadata of the most common kinds. */
const BODIES = new Map([
  ['ConfigMap', {2: map('data'), 3: map('binaryData'), 4: flag('immutable')}],
  ['Secret', {2: map('data'), 3: string('type'), 5: flag('immutable')}],
  ...KINDS_WITH_SPEC.map(kind => [kind, {2: message('spec'), 3: message('status')}]),
]);

/** Another API group may use the same kind for other fields. */
const OWN_GROUP = /^[^.]*$|\.k8s\.io\//;

export function schemaOf(envelope) {
  const typeMeta = pairOf(fieldAt(envelope, 0)?.content ?? '', DELIMITED);
  const [apiVersion, kind] = typeMeta?.map(field => field.content) ?? ['', ''];
  return {
    1: message('typeMeta', {1: string('apiVersion'), 2: string('kind')}),
    2: message('object', kind.endsWith('List') ? {} : {1: METADATA, ...OWN_GROUP.test(apiVersion) && BODIES.get(kind)}),
    3: string('contentEncoding'),
    4: string('contentType'),
  };
}

/** The provider with which kube-apiserver has encrypted the value, if it has. */
export const encryptionOf = value => /^k8s:enc:(\w{1,20}):v\d:/.exec(value)?.[1];
