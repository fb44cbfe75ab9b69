"""Six usual mistakes, each as a change to the sources of the example application."""

from dataclasses import dataclass

CHARGE = 'database.update("INSERT INTO charges VALUES (?) ON CONFLICT DO NOTHING", orderId);'
TABLE = '(idempotent ? " UNIQUE)" : ")"));'
# The charges lose their unique index, and a second table remembers what is done.
DONE_TABLE = '")");\n    database.execute("CREATE TABLE IF NOT EXISTS done (id TEXT UNIQUE)");'
MARK = 'database.update("INSERT INTO done VALUES (?) ON CONFLICT DO NOTHING", %s)'
SEND = 'stored = rocketMq.syncSend("orders", id).getSendStatus() == SendStatus.SEND_OK;'
JDBC = "org.springframework.jdbc.core.JdbcTemplate"
MESSAGE = "org.apache.rocketmq.common.message.MessageExt"


@dataclass(frozen=True)
class Mistake:
    file: str
    changes: dict
    check: str  # The kind of check that it breaks.
    stage: str  # What happens to the keys that fail it.


MISTAKES = {
    "ignores-status": Mistake(
        "Shop.java",
        {SEND: 'rocketMq.syncSend("orders", id);\n      stored = true;'},
        "every",
        "unconfirmed",
    ),
    "swallows-exception": Mistake(
        "Billing.java",
        {CHARGE: f"try {{ {CHARGE} }} catch (RuntimeException failure) {{ System.out.println(failure); }}"},
        "every",
        "not-applied",
    ),
    "returns-early": Mistake(
        "Billing.java",
        {CHARGE: f"java.util.concurrent.CompletableFuture.runAsync(() -> {{ {CHARGE} }});"},
        "every",
        "not-applied",
    ),
    "message-id": Mistake(
        "Billing.java",
        {
            TABLE: DONE_TABLE,
            "RocketMQListener<String>": f"RocketMQListener<{MESSAGE}>",
            "onMessage(String orderId) {": f"onMessage({MESSAGE} message) {{\n"
            "    String orderId = new String(message.getBody());",
            # One statement is one transaction.
            CHARGE: 'database.update("WITH fresh AS (INSERT INTO done VALUES (?) ON CONFLICT DO NOTHING '
            'RETURNING id) INSERT INTO charges SELECT ? FROM fresh", message.getMsgId(), orderId);',
        },
        "once",
        "sent-twice",
    ),
    "marks-first": Mistake(
        "Billing.java",
        {TABLE: DONE_TABLE, CHARGE: f"if ({MARK % 'orderId'} == 0) return;\n    {CHARGE}"},
        "every",
        "not-applied",
    ),
    "commits-first": Mistake(
        "Shop.java",
        {
            "Shop(RocketMQTemplate rocketMq) {": f"private final {JDBC} database;\n\n"
            f"  Shop(RocketMQTemplate rocketMq, {JDBC} database) {{\n    this.database = database;\n"
            '    database.execute("CREATE TABLE IF NOT EXISTS done (id TEXT UNIQUE)");',
            "boolean stored;": f"if ({MARK % 'id'} == 0) return ResponseEntity.accepted().build();\n"
            "    boolean stored;",
        },
        "every",
        "never-sent",
    ),
}


def apply(mistake, project):
    path = project / "src/main/java/example" / mistake.file
    text = path.read_text()
    for old, new in mistake.changes.items():
        assert text.count(old) == 1, old
        text = text.replace(old, new)
    path.write_text(text)
