<?php

declare(strict_types=1);

namespace MedProof;

/**
 * Renews the anchor in the browser of a logged-in shop manager.
 *
 * PHP cannot run the verifier, and a node's word is not enough. So `renew.js` verifies the chain from the anchor in use and posts
 * the result. Visitors cannot do this, because the shop cannot trust their browsers.
 */
final class Renewal
{
    private const ACTION = 'medproof_renew';

    private Config $config;
    private AnchorStore $anchors;

    public function __construct(Config $config, AnchorStore $anchors)
    {
        $this->config = $config;
        $this->anchors = $anchors;
    }

    public function register(): void
    {
        add_action('admin_footer', [$this, 'printScripts']);
        add_action('wp_ajax_' . self::ACTION, [$this, 'handleResult']);
    }

    public function printScripts(): void
    {
        if (!current_user_can(CAPABILITY) || !$this->isDue()) {
            return;
        }
        $task = [
            'widget' => $this->config->scriptUrl(),
            'anchor' => $this->anchors->current()->toBase64(),
            'nodes' => $this->config->nodes(),
            'endpoint' => add_query_arg(['action' => self::ACTION, '_ajax_nonce' => wp_create_nonce(self::ACTION)], admin_url('admin-ajax.php')),
        ];
        // This tag pins the hash of the module that renew.js imports.
        $this->config->printWidgetScript();
        wp_print_script_tag([
            'type' => 'module',
            'id' => 'medproof-renewal',
            'src' => add_query_arg('ver', $this->config->anchor->fingerprint(), plugins_url('renew.js', PLUGIN_FILE)),
            'data-task' => rawurlencode((string) wp_json_encode($task)),
        ]);
    }

    public function handleResult(): void
    {
        check_ajax_referer(self::ACTION);
        if (!current_user_can(CAPABILITY)) {
            wp_send_json_error(null, 403);
        }
        $current = $this->anchors->current();
        if (self::posted('previous') !== $current->toBase64() || $this->anchors->hasFork()) {
            wp_send_json_error(null, 409);
        }
        $renewed = self::posted('result') === 'renewed' ? Anchor::fromBase64(self::posted('anchor')) : null;
        if ($renewed !== null && $renewed->canReplace($current, time())) {
            $this->anchors->saveRenewed($renewed);
            wp_send_json_success();
        }
        $this->anchors->saveFailure(self::posted('result') === 'fork');
        wp_send_json_error();
    }

    /** After a failure, other admin pages wait an hour. The settings page always tries again. */
    private function isDue(): bool
    {
        $mayRetry = time() >= $this->anchors->failedAt() + HOUR_IN_SECONDS || SettingsPage::isOpen();
        return $mayRetry && !$this->anchors->hasFork() && $this->anchors->current()->needsRenewal(time());
    }

    private static function posted(string $name): string
    {
        $value = $_POST[$name] ?? '';
        return is_string($value) ? wp_unslash($value) : '';
    }
}
