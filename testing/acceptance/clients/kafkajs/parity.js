// Runs the kafkajs clients of a workload until it is killed. The Java package
// io.millrace.acceptance.parity describes the file (Workload) and the output (Observation).
//
//   node parity.js WORKLOAD.json
import { readFileSync, writeSync } from 'node:fs'
import { setTimeout as pause } from 'node:timers/promises'
import kafkajs from 'kafkajs'
import Runner from 'kafkajs/src/consumer/runner.js'
import RequestQueue from 'kafkajs/src/network/requestQueue/index.js'

// kafkajs 2.2.4 checks each connection's empty queue every millisecond, which only costs CPU.
const scheduleCheck = RequestQueue.prototype.scheduleCheckPendingRequests
RequestQueue.prototype.scheduleCheckPendingRequests = function () {
  if (this.pending.length > 0) scheduleCheck.call(this)
}

// It also restarts a disconnecting consumer's fetchers if the list of brokers has changed, and they
// then block the whole process. Only that member may hang, as if it had a process of its own.
const fetchBatches = Runner.prototype.fetch
Runner.prototype.fetch = function (nodeId) {
  return this.running ? fetchBatches.call(this, nodeId) : new Promise(() => {})
}

const LAST_PHASE = -1
const workload = JSON.parse(readFileSync(process.argv[2], 'utf8'))
let phase = 0
setInterval(() => { phase = Number(readFileSync(workload.phaseFile, 'utf8')) }, 100)

// With the default of five minutes, no run would see a new partition.
const metadataMaxAge = 5000

function report(spec, kind, detail) {
  writeSync(1, `${Date.now()} ${spec.name} ${kind} ${String(detail).replaceAll('\n', ' ')}\n`)
}

function client(clientId) {
  return new kafkajs.Kafka({
    clientId,
    brokers: workload.bootstrap.split(','),
    logLevel: kafkajs.logLevel.NOTHING,
    ssl: workload.security !== 'PLAINTEXT' && { ca: [readFileSync(workload.ca)] },
    sasl: workload.security === 'SASL_SSL' ? { mechanism: 'plain', username: 'app', password: 'secret' } : undefined,
  })
}

async function produce(spec) {
  const transactional = spec.delivery === 'TRANSACTIONAL'
  const acks = { ACKS_0: 0, ACKS_1: 1 }[spec.delivery]
  const pending = []
  const resolve = outcome => pending.splice(0).forEach(value => report(spec, outcome, value))
  let next = 0

  async function send(sender) {
    await pause(1000 / workload.recordsPerSecond)
    const value = `${spec.name}:${next++}`
    report(spec, 'SENT', value)
    pending.push(value)
    await sender.send({ topic: workload.topics[next % 2], acks, messages: [{ key: value, value }] })
  }

  async function transact(producer) {
    const aborts = Math.floor(next / 5) % 4 === 3
    const transaction = await producer.transaction()
    while (pending.length < 5) await send(transaction)
    await (aborts ? transaction.abort() : transaction.commit())
    resolve(aborts ? 'ABORTED' : 'ACKED')
  }

  while (phase !== LAST_PHASE) {
    const producer = client(spec.name).producer({
      metadataMaxAge,
      ...(transactional || spec.delivery === 'IDEMPOTENT') && { idempotent: true, maxInFlightRequests: 1 },
      ...transactional && { transactionalId: spec.name },
    })
    try {
      await producer.connect()
      const end = spec.shortLived ? next + 20 : Infinity
      while (next < end && phase !== LAST_PHASE) {
        await (transactional ? transact(producer) : send(producer).then(() => resolve('ACKED')))
      }
    } catch (failure) {
      report(spec, 'ERROR', failure)
      resolve('FAILED')
      await pause(1000)
    }
    await producer.disconnect()
  }
  report(spec, 'DONE', next)
}

async function consume(spec, index) {
  const restartsDue = () => spec.restarts === 'NEVER' ? 0 : Math.floor((phase + index) / spec.members)
  const committedTopics = { EACH_BATCH: workload.topics, FIRST_TOPIC: workload.topics.slice(0, 1) }[spec.commits] ?? []

  async function handle(consumer, { topic, partition, messages }) {
    for (const { offset, value } of messages) report(spec, 'READ', `${topic} ${partition} ${offset} ${value}`)
    // A batch has one partition of about six.
    await pause(spec.slow ? 330 : 30)
    if (messages.length > 0 && committedTopics.includes(topic)) {
      await consumer.commitOffsets([{ topic, partition, offset: String(Number(messages.at(-1).offset) + 1) }])
    }
  }

  for (;;) {
    const restarts = restartsDue()
    // The application replaces a crashed consumer itself, so that it sees each crash.
    const consumer = client(`${spec.name}-${index}`)
      .consumer({ groupId: spec.name, metadataMaxAge, retry: { restartOnFailure: async () => false } })
    let crash
    consumer.on(consumer.events.CRASH, event => { crash = event.payload.error })
    try {
      await consumer.connect()
      await consumer.subscribe({
        topics: spec.pattern ? [new RegExp(workload.pattern)] : workload.topics,
        fromBeginning: !spec.fromEnd,
      })
      await consumer.run({ autoCommit: spec.commits === 'AUTOMATIC', eachBatch: ({ batch }) => handle(consumer, batch) })
      while (!crash && restartsDue() <= restarts) await pause(100)
    } catch (failure) {
      crash = failure
    }
    if (crash) {
      report(spec, 'ERROR', crash)
      await pause(1000)
    }
    // kafkajs can hang here for ever if the consumer crashes meanwhile.
    await Promise.race([consumer.disconnect(), pause(10_000)])
  }
}

const ours = specs => specs.filter(spec => spec.library === 'KAFKAJS')
await Promise.all([
  ...ours(workload.producers).map(produce),
  ...ours(workload.groups).flatMap(spec => Array.from({ length: spec.members }, (_, index) => consume(spec, index))),
])
