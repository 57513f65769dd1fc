<?php

declare(strict_types=1);

namespace MedProof;

/** Warns the shop's owner, on admin pages and by email, when the anchor could not be renewed. */
final class Warnings
{
    private const CRON_HOOK = 'medproof_daily';
    private const MAILED_TRANSIENT = 'medproof_mailed';

    private AnchorStore $anchors;

    public function __construct(AnchorStore $anchors)
    {
        $this->anchors = $anchors;
    }

    public function register(): void
    {
        add_action('admin_notices', [$this, 'printWarning']);
        add_action(self::CRON_HOOK, [$this, 'sendMail']);
        if (wp_next_scheduled(self::CRON_HOOK) === false) {
            wp_schedule_event(time(), 'daily', self::CRON_HOOK);
        }
    }

    public static function unschedule(): void
    {
        wp_clear_scheduled_hook(self::CRON_HOOK);
    }

    public static function printMissingConfig(): void
    {
        self::printNotice(__('MedProof has no trust file. Download the plug-in from the page /widget/ of your register’s server, and upload it again.', 'medproof'));
    }

    public function printWarning(): void
    {
        $message = $this->message();
        if ($message !== null) {
            self::printNotice($message);
        }
    }

    /** Sends at most one email a week. */
    public function sendMail(): void
    {
        $message = $this->message();
        if ($message === null || get_transient(self::MAILED_TRANSIENT) !== false) {
            return;
        }
        if (wp_mail(get_option('admin_email'), __('MedProof needs your attention', 'medproof'), $message . "\n\n" . SettingsPage::url())) {
            set_transient(self::MAILED_TRANSIENT, 1, WEEK_IN_SECONDS);
        }
    }

    private function message(): ?string
    {
        $anchor = $this->anchors->current();
        if ($this->anchors->hasFork()) {
            return __('MedProof found two conflicting signed records of the register and stopped renewing its trust file. Tell the operator of the register.', 'medproof');
        }
        if (time() > $anchor->ends()) {
            return __('MedProof’s trust file has expired, so new visitors get no answer. Download the plug-in again, upload it, and compare the fingerprint.', 'medproof');
        }
        if (!$anchor->needsWarning(time())) {
            return null;
        }
        /* translators: %s is a date. */
        $text = __('MedProof’s trust file expires on %s. Open WooCommerce → MedProof to renew it.', 'medproof');
        return sprintf($text, wp_date(get_option('date_format'), $anchor->ends()));
    }

    private static function printNotice(string $message): void
    {
        if (current_user_can(CAPABILITY)) {
            echo '<div class="notice notice-error" id="medproof-warning"><p>' . esc_html($message) . '</p></div>';
        }
    }
}
