package dev.reknit.jdbc.transaction;

import dev.reknit.jdbc.sql.Dialect;
import java.util.regex.Pattern;

/**
 * Whether MariaDB, MySQL and H2 commit the open transaction to execute an SQL text. The database cannot be asked in
 * advance, and afterwards it is too late, so the text is classified by keywords. The result is used only to reject
 * statements.
 */
enum ImplicitCommit {
    NONE,
    /** The statement commits only the changes made before it. */
    OF_EARLIER_CHANGES,
    /** The statement commits earlier changes, and also changes rows itself. */
    WITH_CHANGES;

    private static final Pattern COMMITS =
            Pattern.compile("(?i)\\s*(alter|create|drop|rename|truncate|grant|revoke|comment"
                    + "|lock|flush|optimize|repair|check|analyze(?!\\s+(select|update|delete|format))|runscript"
                    + "|commit|start\\s+transaction|begin(?!\\s+not))\\b");

    private static final Pattern TRUNCATE = Pattern.compile("(?i)\\s*truncate\\b");
    private static final Pattern EXEMPT_IN_MYSQL =
            Pattern.compile("(?i)\\s*(create(\\s+or\\s+replace)?|drop)\\s+(temporary|prepare)\\b");
    private static final Pattern EXEMPT_IN_H2 =
            Pattern.compile("(?is)\\s*(alter\\s+sequence|create\\b.*\\btemp(orary)?\\b.*\\btransactional)\\b");

    /** Classifies a text, which may have several statements. */
    static ImplicitCommit of(CharSequence sql, Dialect dialect) {
        if (dialect == Dialect.POSTGRESQL) {
            return NONE;
        }
        Pattern exempt = dialect == Dialect.H2 ? EXEMPT_IN_H2 : EXEMPT_IN_MYSQL;
        boolean commits = false;
        boolean changes = false;
        for (String each : SqlText.statements(sql)) {
            boolean isCommitting =
                    COMMITS.matcher(each).lookingAt() && !exempt.matcher(each).lookingAt();
            commits |= isCommitting;
            changes |= isCommitting ? TRUNCATE.matcher(each).lookingAt() : !each.isBlank();
        }
        return !commits ? NONE : changes ? WITH_CHANGES : OF_EARLIER_CHANGES;
    }
}
