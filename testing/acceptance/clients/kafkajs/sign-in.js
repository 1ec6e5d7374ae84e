// Signs in over TLS by each mechanism it is given, writes a record and reads it again. Prints a line
// for each: what it has read, or why it was refused.
//
//   node sign-in.js BOOTSTRAP CA TOPIC USER MECHANISM=SECRET...
import { readFileSync } from 'node:fs'
import kafkajs from 'kafkajs'

const { Kafka, logLevel } = kafkajs
const [bootstrap, ca, topic, username, ...ways] = process.argv.slice(2)

async function writeAndRead(mechanism, secret) {
  const sasl = mechanism === 'OAUTHBEARER'
    ? { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value: secret }) }
    : { mechanism: mechanism.toLowerCase(), username, password: secret }
  const kafka = new Kafka({
    brokers: [bootstrap], ssl: { ca: [readFileSync(ca, 'utf8')] }, sasl, logLevel: logLevel.NOTHING,
  })
  const producer = kafka.producer()
  await producer.connect()
  await producer.send({ topic, messages: [{ value: mechanism }] })
  await producer.disconnect()

  const consumer = kafka.consumer({ groupId: `${topic}-${mechanism}` })
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  await new Promise((resolve, reject) => {
    setTimeout(() => reject(new Error('nothing read in 60 s')), 60_000).unref()
    consumer.run({
      eachMessage: async ({ message }) => { if (message.value.toString() === mechanism) resolve() },
    }).catch(reject)
  })
  await consumer.disconnect()
  return `read ${mechanism}`
}

for (const way of ways) {
  const mechanism = way.slice(0, way.indexOf('='))
  const secret = way.slice(mechanism.length + 1)
  console.log(`${mechanism}: ${await writeAndRead(mechanism, secret).catch(error => error.message)}`)
}
