import { QueryClientProvider } from "@tanstack/react-query";
import { App as AntApp, ConfigProvider } from "antd";
import enGB from "antd/es/locale/en_GB";
import zhCN from "antd/es/locale/zh_CN";
import type { ReactNode } from "react";
import { createHashRouter, type DataRouter, RouterProvider } from "react-router";
import { queryClient } from "./api/queries.js";
import { FEATURES } from "./features/index.js";
import { useLanguage } from "./i18n/language.js";
import { Crashed, Guard, NotFound } from "./layout/guard.js";
import { Root } from "./layout/root.js";
import { THEME } from "./layout/theme.js";

/** Builds the routes of all features. `loginError` is the failure of a single sign-on that led here. */
export function createRouter(loginError: unknown): DataRouter {
  const pages = FEATURES.flatMap(({ pages }) => pages).map((page) => ({
    path: page.path,
    handle: page,
    element: <Guard key={page.path} page={page} />,
    errorElement: <Crashed />,
  }));
  const children = [...pages, { path: "*", element: <NotFound /> }];
  return createHashRouter([{ element: <Root loginError={loginError} />, errorElement: <Crashed />, children }]);
}

/** The console with its theme, locale and query cache. */
export function App({ router }: { router: DataRouter }): ReactNode {
  const locale = useLanguage() === "en" ? enGB : zhCN;
  return (
    <ConfigProvider theme={THEME} locale={locale} wave={{ disabled: true }} button={{ autoInsertSpace: false }}>
      <AntApp>
        <QueryClientProvider client={queryClient}>
          {/* A transition would leave the previous page usable under the new address. */}
          <RouterProvider router={router} useTransitions={false} />
        </QueryClientProvider>
      </AntApp>
    </ConfigProvider>
  );
}
