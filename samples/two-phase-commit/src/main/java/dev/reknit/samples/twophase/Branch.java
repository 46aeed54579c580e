package dev.reknit.samples.twophase;

import java.sql.SQLException;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.jboss.tm.XAResourceWrapper;

/**
 * An XA resource that reports the steps of a commit, so that the sample can crash between them. Its name lets Narayana
 * delete the log entry of a branch that committed just before a crash.
 */
record Branch(String name, XAResource resource, Steps steps) implements XAResourceWrapper {
    @Override
    public void start(Xid xid, int flags) throws XAException {
        steps.started();
        resource.start(xid, flags);
    }

    @Override
    public int prepare(Xid xid) throws XAException {
        steps.preparing();
        int vote = resource.prepare(xid);
        steps.prepared();
        return vote;
    }

    @Override
    public void commit(Xid xid, boolean onePhase) throws XAException {
        steps.committing();
        try {
            resource.commit(xid, onePhase);
        } catch (XAException failure) {
            if (!onePhase && isServerShutdown(failure)) {
                failure.errorCode = XAException.XAER_RMFAIL;
            }
            throw failure;
        }
        steps.committed();
    }

    /**
     * Returns whether the failure was caused by a server shutdown. PostgreSQL's driver reports a shutdown as
     * {@code XAER_RMERR}, which a transaction manager treats as a heuristic rollback and leaves to an operator.
     * However, the branch is still prepared, and recovery should commit it.
     */
    private static boolean isServerShutdown(XAException failure) {
        return failure.errorCode == XAException.XAER_RMERR
                && failure.getCause() instanceof SQLException cause
                && String.valueOf(cause.getSQLState()).startsWith("57P");
    }

    @Override
    public void end(Xid xid, int flags) throws XAException {
        resource.end(xid, flags);
    }

    @Override
    public void rollback(Xid xid) throws XAException {
        resource.rollback(xid);
    }

    @Override
    public void forget(Xid xid) throws XAException {
        resource.forget(xid);
    }

    @Override
    public Xid[] recover(int flags) throws XAException {
        return resource.recover(flags);
    }

    @Override
    public boolean isSameRM(XAResource other) {
        return other instanceof Branch branch && branch.resource.equals(resource);
    }

    @Override
    public int getTransactionTimeout() throws XAException {
        return resource.getTransactionTimeout();
    }

    @Override
    public boolean setTransactionTimeout(int seconds) throws XAException {
        return resource.setTransactionTimeout(seconds);
    }

    @Override
    public XAResource getResource() {
        return resource;
    }

    @Override
    public String getJndiName() {
        return name;
    }

    @Override
    public String getProductName() {
        return name;
    }

    @Override
    public String getProductVersion() {
        return "";
    }
}
