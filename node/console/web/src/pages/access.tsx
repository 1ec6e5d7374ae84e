/** An ACL check, then ACLs, users and quotas. */
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { Acls, describe, OPERATIONS, TYPES, words } from '../access/acls';
import { Quotas } from '../access/quotas';
import { Users } from '../access/users';
import { Answer } from '../parts/states';
import { go, to, usePlace, withQuery } from '../route';
import type { Access as Figures } from '../server/answers';
import { usePolled } from '../server/query';

export function Access() {
  const { query } = usePlace();
  const [user, name] = [query.get('user'), query.get('name')];
  const operation = query.get('operation') ?? 'READ';
  const type = query.get('type') ?? 'TOPIC';
  const set = (change: Record<string, string>) => go(withQuery(change), true);
  const answer = usePolled<Figures>(to('access', { user, operation, type, name }), { everyMs: 5000, keepPrevious: true });
  const [dialog, open] = useState<ComponentChildren>(null);
  const close = () => open(null);
  return (
    <>
      <h1>Access control</h1>
      <form class="line question" onSubmit={(event) => event.preventDefault()}>
        May
        <input
          value={user ?? ''}
          placeholder="user"
          aria-label="User"
          list="users"
          spellcheck={false}
          onInput={(e) => set({ user: e.currentTarget.value })}
        />
        <Choice label="Operation" of={OPERATIONS} value={operation} choose={(value) => set({ operation: value })} />
        <Choice label="Type" of={TYPES} value={type} choose={(value) => set({ type: value })} />
        <input
          value={name ?? ''}
          placeholder="name"
          aria-label="Name"
          spellcheck={false}
          onInput={(e) => set({ name: e.currentTarget.value })}
        />
      </form>
      <Answer of={answer}>
        {(access) => (
          <>
            <div role="status">{user && !answer.previous && access.allowed !== undefined && <Verdict access={access} />}</div>
            <datalist id="users">
              {access.users.map((known) => (
                <option key={known.name} value={known.name} />
              ))}
            </datalist>
            <Acls rules={access.rules} coverage={access.rulesCoverage} open={open} close={close} />
            <div class="two">
              <Users users={access.users} coverage={access.usersCoverage} open={open} close={close} />
              <Quotas quotas={access.quotas} coverage={access.quotasCoverage} open={open} close={close} />
            </div>
          </>
        )}
      </Answer>
      {dialog}
    </>
  );
}

function Choice({ label, of, value, choose }: { label: string; of: string[]; value: string; choose: (value: string) => void }) {
  return (
    <select aria-label={label} value={value} onChange={(event) => choose(event.currentTarget.value)}>
      {of.map((constant) => (
        <option key={constant} value={constant}>
          {words(constant)}
        </option>
      ))}
    </select>
  );
}

function Verdict({ access }: { access: Figures }) {
  const { allowed, rule } = access;
  return (
    <p class="lead">
      <b>{allowed ? 'Yes.' : 'No.'}</b>{' '}
      {rule
        ? `Deciding ACL: ${describe(rule)}.`
        : allowed
          ? 'No ACL is needed: this is a super user, or the cluster allows access by default.'
          : 'No ACL allows it.'}
    </p>
  );
}
